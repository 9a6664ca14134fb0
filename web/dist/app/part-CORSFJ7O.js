import{a as o,b as r,c as m}from"./part-2YL7CTIM.js";import"./part-F45VHSNP.js";import"./part-BC764GDK.js";export{o as parse,m as plain,r as starsToBold};
