import{a as o,b as r,c as m}from"./part-7GQGHFNR.js";import"./part-7TDMUSDX.js";export{o as HOLDS,r as holdsIn,m as search};
