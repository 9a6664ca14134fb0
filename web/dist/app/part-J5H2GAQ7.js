import{a as o,b as r,c as m}from"./part-MJAJWLAM.js";import"./part-I2PM2DAV.js";import"./part-ONPXYH34.js";export{o as parse,m as plain,r as starsToBold};
