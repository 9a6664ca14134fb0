import{a as o}from"./part-UFBK4UMJ.js";import"./part-UMCKMDJW.js";import"./part-QFCYMLRV.js";import"./part-OIAP27GG.js";import"./part-2Q6IP6AY.js";import"./part-PWGTP2WI.js";export{o as Forward};
