import{a as o,b as r}from"./part-HNJ2KFQD.js";import"./part-JCJOWRSD.js";import"./part-XUJAFHVL.js";export{o as QrCode,r as QrDialog};
