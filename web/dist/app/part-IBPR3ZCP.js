import{a as o,b as r}from"./part-PUGBP2HW.js";import"./part-S63N2BQO.js";import"./part-SOTPBXQ6.js";import"./part-QOCRMGRU.js";import"./part-SCYLRPL4.js";export{o as QrCode,r as QrDialog};
