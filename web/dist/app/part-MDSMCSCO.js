import{a as o,b as r,c as m}from"./part-5U63FGAM.js";import"./part-EGH2KJSW.js";import"./part-VINVW2JF.js";export{o as HOLDS,r as holdsIn,m as search};
