import{a as o,b as r}from"./part-3ZHT2VRV.js";import"./part-PZX4TUYY.js";import"./part-Z2E3CB6L.js";export{o as QrCode,r as QrDialog};
