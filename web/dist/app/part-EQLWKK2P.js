import{a as o,b as r}from"./part-RHN4H5QH.js";import"./part-4UWLKQKG.js";import"./part-QACPOZ5P.js";export{o as QrCode,r as QrDialog};
