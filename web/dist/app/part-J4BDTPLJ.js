import{a as o}from"./part-5O5KSTRG.js";import"./part-I2PM2DAV.js";import"./part-ONPXYH34.js";export{o as toggleMark};
