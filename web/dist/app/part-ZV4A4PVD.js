import{a as o,b as r,c as m}from"./part-DJIL6IEF.js";import"./part-DMALRSD7.js";export{o as HOLDS,r as holdsIn,m as search};
