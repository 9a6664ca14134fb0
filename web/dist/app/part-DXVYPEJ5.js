import{a as o,b as r}from"./part-CHKGWDSF.js";import"./part-FICKJWES.js";import"./part-ALEBXD2K.js";export{o as QrCode,r as QrDialog};
