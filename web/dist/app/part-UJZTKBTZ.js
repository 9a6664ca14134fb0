import{a as o,b as r,c as m}from"./part-XAKSTNNG.js";import"./part-Z4SJTM5M.js";import"./part-NMVXSSVN.js";export{o as parse,m as plain,r as starsToBold};
