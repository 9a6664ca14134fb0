import{a as o,b as r,c as m}from"./part-F7DBWLVA.js";import"./part-7TBXXPWZ.js";import"./part-3DKREZ6B.js";export{o as HOLDS,r as holdsIn,m as search};
