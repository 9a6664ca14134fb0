import{a as o,b as r,c as m}from"./part-A5V3CXDR.js";import"./part-JDCGW3RG.js";export{o as parse,m as plain,r as starsToBold};
