import{a as o}from"./part-5CSLENLJ.js";import"./part-Y3HMRQBY.js";import"./part-AW5B3JDP.js";import"./part-EWC47PEY.js";import"./part-ALEBXD2K.js";export{o as Devices};
