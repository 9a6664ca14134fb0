import{a as o}from"./part-W5GHQZS2.js";import"./part-5RGJYDZB.js";import"./part-I2PM2DAV.js";import"./part-ONPXYH34.js";export{o as testCalls};
