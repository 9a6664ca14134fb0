import{a as o,b as r}from"./part-YH2BSQCY.js";import"./part-ZZWLYQZ2.js";import"./part-OLUNS7WS.js";import"./part-35FLPPZY.js";import"./part-ZK76VZ72.js";export{o as QrCode,r as QrDialog};
