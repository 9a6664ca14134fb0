import{a as o,b as r}from"./part-DT2I6YNB.js";import"./part-HZQUMVIV.js";import"./part-QP4TOWIM.js";import"./part-I2PM2DAV.js";import"./part-ONPXYH34.js";export{o as QrCode,r as QrDialog};
