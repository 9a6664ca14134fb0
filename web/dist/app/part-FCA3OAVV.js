import{a as o}from"./part-V7TWWOH4.js";import"./part-K2AJVNSB.js";import"./part-QSNJ2RGC.js";export{o as toggleMark};
