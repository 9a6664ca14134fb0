import{a as o,b as r}from"./part-UBDRNR5U.js";import"./part-EWVHAZWQ.js";import"./part-V3TBHPUS.js";import"./part-TD7ACY6H.js";import"./part-IP54ORIX.js";export{o as QrCode,r as QrDialog};
