import{a as o,b as r,c as m}from"./part-MWII5XVA.js";import"./part-PPPNY7UA.js";import"./part-U7LSGPCA.js";export{o as HOLDS,r as holdsIn,m as search};
