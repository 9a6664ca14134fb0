import{a as o,b as r,c as m}from"./part-ZSSUJAKN.js";import"./part-SAY6ROPR.js";import"./part-YWDCWSSR.js";export{o as HOLDS,r as holdsIn,m as search};
