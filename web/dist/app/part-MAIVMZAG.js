import{a as o,b as r}from"./part-EBF7OFMJ.js";import"./part-ZNFQTXA6.js";import"./part-2T6PTDPS.js";import"./part-HOH3NJQ6.js";import"./part-2NYKQKND.js";export{o as QrCode,r as QrDialog};
