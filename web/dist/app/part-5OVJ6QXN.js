import{a as o,b as r,c as m}from"./part-SQVNUPHJ.js";import"./part-6YIWYBP7.js";export{o as HOLDS,r as holdsIn,m as search};
