import{a as o,b as r,c as m}from"./part-AB7LO7NQ.js";import"./part-F45VHSNP.js";import"./part-BC764GDK.js";export{o as HOLDS,r as holdsIn,m as search};
