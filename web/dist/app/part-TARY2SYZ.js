import{a as o}from"./part-ERNSO6AF.js";import"./part-I2PM2DAV.js";import"./part-ONPXYH34.js";export{o as words};
