import{a as o}from"./part-DYPTHRRA.js";import"./part-T6LUEFG4.js";import"./part-IYKVHOG3.js";import"./part-DTNCCEQA.js";import"./part-6KCJPV5L.js";import"./part-XUJAFHVL.js";export{o as Forward};
