import{a as o,b as r}from"./part-JKAHMFNP.js";import"./part-ETOGGSRB.js";import"./part-BZT4UAVQ.js";export{o as QrCode,r as QrDialog};
