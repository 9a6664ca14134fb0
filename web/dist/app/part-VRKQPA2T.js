import{a as o,b as r}from"./part-MD3D7CHQ.js";import"./part-YPRD2FVQ.js";import"./part-TTTYYLBB.js";import"./part-BPNOQW3B.js";import"./part-A3FFJOY2.js";export{o as QrCode,r as QrDialog};
