import{a as o,b as r}from"./part-Z7CL4Z6Y.js";import"./part-C6RRPYTC.js";import"./part-7TDMUSDX.js";export{o as QrCode,r as QrDialog};
