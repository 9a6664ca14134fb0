import{a as o,b as r}from"./part-OBRLQWBX.js";import"./part-VATZJ6AP.js";import"./part-IS74MAH7.js";export{o as QrCode,r as QrDialog};
