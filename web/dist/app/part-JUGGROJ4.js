import{a as o,b as r}from"./part-SFOHSBDN.js";import"./part-HG53LTUV.js";import"./part-B53DSQOY.js";export{o as QrCode,r as QrDialog};
