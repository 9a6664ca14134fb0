import{a as o,b as r}from"./part-6GFLOOUZ.js";import"./part-L4KK2P4L.js";import"./part-CWKM3XBY.js";import"./part-WZGBCDBM.js";import"./part-AJV24D6M.js";export{o as QrCode,r as QrDialog};
