import{a as o,b as r}from"./part-MPCCVPCE.js";import"./part-LE4GLF5O.js";import"./part-NE4FCR2K.js";export{o as QrCode,r as QrDialog};
