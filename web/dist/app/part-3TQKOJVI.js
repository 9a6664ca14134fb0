import{a as o,b as r,c as m}from"./part-GXOB6FS2.js";import"./part-4ITTNIDF.js";import"./part-75JRLYNS.js";export{o as HOLDS,r as holdsIn,m as search};
