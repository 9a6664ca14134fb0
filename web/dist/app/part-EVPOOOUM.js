import{a as o,b as r}from"./part-7UEIQZII.js";import"./part-B2CB3JLF.js";import"./part-LJ7OGVX7.js";import"./part-RHFVSD5I.js";import"./part-FFTD3HKB.js";export{o as QrCode,r as QrDialog};
