import{a as o,b as r,c as m}from"./part-M7Z6DVEE.js";import"./part-VQXOMQQE.js";export{o as parse,m as plain,r as starsToBold};
