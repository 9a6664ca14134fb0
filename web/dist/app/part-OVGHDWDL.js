import{a as o}from"./part-FL2AIIRL.js";import"./part-F45VHSNP.js";import"./part-BC764GDK.js";export{o as words};
