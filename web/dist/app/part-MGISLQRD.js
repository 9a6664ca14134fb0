import{a as o,b as r,c as m}from"./part-4BD2HSZC.js";import"./part-XUJAFHVL.js";export{o as parse,m as plain,r as starsToBold};
