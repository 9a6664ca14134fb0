import{a as o,b as r}from"./part-C44ECDTP.js";import"./part-X25PUCZQ.js";import"./part-HULOYBW2.js";import"./part-PPPNY7UA.js";import"./part-U7LSGPCA.js";export{o as QrCode,r as QrDialog};
