import{a as o,b as r}from"./part-UIJYTR35.js";import"./part-JCJ5VDS3.js";import"./part-N5VCCGCS.js";import"./part-G5F4RMEQ.js";import"./part-A7AG635J.js";export{o as QrCode,r as QrDialog};
