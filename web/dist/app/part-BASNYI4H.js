import{a as o}from"./part-43WFN62C.js";import"./part-T7Y2OHPX.js";import"./part-F45VHSNP.js";import"./part-BC764GDK.js";export{o as testCalls};
