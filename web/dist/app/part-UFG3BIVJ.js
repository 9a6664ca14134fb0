import{a as o,b as r}from"./part-5ICVHEJQ.js";import"./part-7P7LJ6G2.js";import"./part-JHJ32FNO.js";import"./part-JDYPSYYN.js";import"./part-KQSEPV6M.js";export{o as QrCode,r as QrDialog};
