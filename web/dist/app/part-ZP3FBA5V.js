import{a as o,b as r}from"./part-6FUK737I.js";import"./part-AYDKVUCP.js";import"./part-VXMWM6IA.js";import"./part-JPLTKH4Z.js";import"./part-W6GLHMK5.js";export{o as QrCode,r as QrDialog};
