import{a as o,b as r}from"./part-JCNBX74K.js";import"./part-T3FU35E3.js";import"./part-YFTMT4YQ.js";export{o as QrCode,r as QrDialog};
