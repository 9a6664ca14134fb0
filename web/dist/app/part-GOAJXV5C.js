import{a as o,b as r,c as m}from"./part-M5DHMO6V.js";import"./part-QACPOZ5P.js";export{o as HOLDS,r as holdsIn,m as search};
