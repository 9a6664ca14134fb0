import{a as o,b as r,c as m}from"./part-YUP6UCGA.js";import"./part-BZT4UAVQ.js";export{o as HOLDS,r as holdsIn,m as search};
