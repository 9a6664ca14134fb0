import{a as o,b as r}from"./part-5WAFQ6LG.js";import"./part-ZLQOQDEM.js";import"./part-WVQP6GT5.js";import"./part-NNZYFQHB.js";import"./part-ASGEF2BY.js";export{o as QrCode,r as QrDialog};
