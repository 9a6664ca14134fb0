import{a as o,b as r}from"./part-PIND43XP.js";import"./part-ZR7CU46J.js";import"./part-F6DHWA3B.js";import"./part-7TBXXPWZ.js";import"./part-3DKREZ6B.js";export{o as QrCode,r as QrDialog};
