import{a as o,b as r,c as m}from"./part-547ZUA2I.js";import"./part-K2AJVNSB.js";import"./part-QSNJ2RGC.js";export{o as HOLDS,r as holdsIn,m as search};
