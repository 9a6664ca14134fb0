import{a as o,b as r}from"./part-JDPX5EGL.js";import"./part-VE4ZW65S.js";import"./part-Y5XWJ2LO.js";export{o as QrCode,r as QrDialog};
