import{a as o,b as r,c as m}from"./part-NPPFKKZZ.js";import"./part-B52IB6VL.js";export{o as HOLDS,r as holdsIn,m as search};
