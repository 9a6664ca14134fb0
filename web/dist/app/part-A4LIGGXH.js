import{a as o,b as r}from"./part-JKK67P7M.js";import"./part-GXAMQE6P.js";import"./part-QWBQQ2ZE.js";import"./part-ALEBXD2K.js";export{o as Report,r as ReportMessage};
