import{a as o}from"./part-DDYZCNVM.js";import"./part-5CZI2D45.js";import"./part-EQMRGJ64.js";export{o as toggleMark};
