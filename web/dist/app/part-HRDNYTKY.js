import{a as o}from"./part-TTBUUIJM.js";import"./part-RHFVSD5I.js";import"./part-FFTD3HKB.js";export{o as words};
