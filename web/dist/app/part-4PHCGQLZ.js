import{a as o,b as r,c as m}from"./part-7EAE5KSP.js";import"./part-35FLPPZY.js";import"./part-ZK76VZ72.js";export{o as HOLDS,r as holdsIn,m as search};
