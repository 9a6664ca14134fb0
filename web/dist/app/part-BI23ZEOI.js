import{a as o,b as r}from"./part-EIQ4LNRZ.js";import"./part-FAPTWC36.js";import"./part-IPKPXCSJ.js";import"./part-YGQFHEMM.js";import"./part-77PAWBG3.js";export{o as QrCode,r as QrDialog};
