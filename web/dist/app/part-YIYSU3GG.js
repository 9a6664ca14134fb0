import{a as o}from"./part-IMK24FN5.js";import"./part-F45VHSNP.js";import"./part-BC764GDK.js";export{o as toggleMark};
