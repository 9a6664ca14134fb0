import{a as o,b as r}from"./part-CKABTNYS.js";import"./part-CAU7JUXO.js";import"./part-FEPQPZLO.js";import"./part-NRHLLKAA.js";import"./part-5VR57PT3.js";export{o as QrCode,r as QrDialog};
