import{a as o,b as r,c as m}from"./part-IRRGKFAX.js";import"./part-52LZB4AY.js";import"./part-ZYLANL5W.js";import"./part-G2DOYTGT.js";export{m as Departure,o as banInWords,r as useBan};
