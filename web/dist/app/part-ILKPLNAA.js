import{a as o}from"./part-LIJEW5H6.js";import"./part-QZI67C7B.js";import"./part-H6XBAXV4.js";import"./part-7VE3SSI3.js";import"./part-DMALRSD7.js";export{o as Devices};
