import{a as o,b as r}from"./part-JHKOG42N.js";import"./part-F45VHSNP.js";import"./part-BC764GDK.js";export{o as expireGroup,r as expireStore};
