import{a as o,b as r}from"./part-XH5CGZC7.js";import"./part-D4NCRMVJ.js";import"./part-B52IB6VL.js";export{o as QrCode,r as QrDialog};
