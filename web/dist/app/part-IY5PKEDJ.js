import{a as o,b as r,c as m}from"./part-FGTT4MRF.js";import"./part-IGGX6A6P.js";import"./part-E2JJF6VB.js";export{o as HOLDS,r as holdsIn,m as search};
