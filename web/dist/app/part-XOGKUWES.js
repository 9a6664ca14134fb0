import{a as o,b as r}from"./part-O4YUWN2V.js";import"./part-C672MX3Z.js";import"./part-6H5UFW5X.js";import"./part-3GJ4MI4P.js";import"./part-TFKC2NTX.js";export{o as QrCode,r as QrDialog};
