import{a as o,b as r,c as m}from"./part-RCCK3RPY.js";import"./part-6SFCOIBB.js";export{o as parse,m as plain,r as starsToBold};
