import{a as o,b as r,c as m}from"./part-5OOD7BDM.js";import"./part-N63UTYOR.js";import"./part-76MQGRL2.js";export{o as HOLDS,r as holdsIn,m as search};
