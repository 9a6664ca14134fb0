import{a as o,b as r}from"./part-DMQ2DLZ6.js";import"./part-PWIQVOYR.js";import"./part-DQOA2CR5.js";import"./part-HPZX3JLT.js";import"./part-VBG6P66A.js";export{o as QrCode,r as QrDialog};
