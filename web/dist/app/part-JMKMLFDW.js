import{a as o,b as r}from"./part-A5KUTJFA.js";import"./part-5CZZXSF6.js";import"./part-F6TKOEMA.js";export{o as QrCode,r as QrDialog};
