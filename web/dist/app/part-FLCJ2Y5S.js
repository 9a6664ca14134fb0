import{a as o,b as r,c as m}from"./part-IRTD5ZSB.js";import"./part-5RB7SNJA.js";export{o as HOLDS,r as holdsIn,m as search};
