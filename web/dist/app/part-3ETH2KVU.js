import{a as o,b as r}from"./part-RTXIW4S5.js";import"./part-27RXY6OD.js";import"./part-LSMZJR3N.js";export{o as QrCode,r as QrDialog};
