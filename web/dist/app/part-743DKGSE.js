import{a as o,b as r}from"./part-3J62BAQL.js";import"./part-LE6CPJDI.js";import"./part-EDGVA2XE.js";import"./part-4RCMGIDR.js";import"./part-A6WWG3JF.js";export{o as QrCode,r as QrDialog};
