import{a as o,b as r,c as m}from"./part-SXXFGJ44.js";import"./part-B53DSQOY.js";export{o as parse,m as plain,r as starsToBold};
