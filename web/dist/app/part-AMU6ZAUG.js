import{a as o,b as r,c as m}from"./part-ECRZILDS.js";import"./part-VPXVZM43.js";import"./part-FOYU76BA.js";export{o as HOLDS,r as holdsIn,m as search};
