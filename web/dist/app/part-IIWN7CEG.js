import{a as o,b as r}from"./part-VUOSZSPS.js";import"./part-7BYWH232.js";import"./part-2QJ3TKPC.js";import"./part-EH5KDO3S.js";import"./part-AQ64BLSU.js";export{o as QrCode,r as QrDialog};
