import{a as o,b as r,c as m}from"./part-AXC2O6MP.js";import"./part-2HOUFA2A.js";import"./part-Z4ZM4JZT.js";export{o as HOLDS,r as holdsIn,m as search};
