import{a as o,b as r,c as m}from"./part-JKPOYLJH.js";import"./part-5CZI2D45.js";import"./part-EQMRGJ64.js";export{o as parse,m as plain,r as starsToBold};
