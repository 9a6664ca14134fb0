import{a as o,b as r}from"./part-XSL4NQSW.js";import"./part-IOQPPAJ6.js";import"./part-6SFCOIBB.js";export{o as QrCode,r as QrDialog};
