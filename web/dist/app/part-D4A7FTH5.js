import{a as o,b as r}from"./part-XD7JY37N.js";import"./part-UKD5AQTE.js";import"./part-EAURDCAZ.js";import"./part-T6EZR4IB.js";import"./part-ATR3LLMF.js";export{o as QrCode,r as QrDialog};
