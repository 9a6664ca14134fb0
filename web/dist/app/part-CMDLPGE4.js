import{a as o,b as r,c as m}from"./part-FLQSQFSQ.js";import"./part-F6TKOEMA.js";export{o as HOLDS,r as holdsIn,m as search};
