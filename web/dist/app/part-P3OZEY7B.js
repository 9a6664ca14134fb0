import{a as o,b as r,c as m}from"./part-ZGTFC6BF.js";import"./part-EH5KDO3S.js";import"./part-AQ64BLSU.js";export{o as HOLDS,r as holdsIn,m as search};
