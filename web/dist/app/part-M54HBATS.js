import{a as o}from"./part-YP57W3J4.js";import"./part-JJA42TQR.js";import"./part-5CZI2D45.js";import"./part-EQMRGJ64.js";export{o as testCalls};
