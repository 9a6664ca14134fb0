import{a as o,b as r}from"./part-AYHWASRU.js";import"./part-6N5OQRUY.js";import"./part-KGVX4GYV.js";import"./part-B53DSQOY.js";export{o as Report,r as ReportMessage};
