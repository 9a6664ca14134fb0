import{a as o,b as r}from"./part-ACYDW2EK.js";import"./part-6IMAQ3IZ.js";import"./part-BVUOPOXW.js";import"./part-GRE3DAIP.js";import"./part-VG3HXX5V.js";export{o as QrCode,r as QrDialog};
