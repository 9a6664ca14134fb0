import{a as o,b as r,c as m}from"./part-JOAGSDEE.js";import"./part-V27T3N3F.js";import"./part-TZPOWTS2.js";import"./part-3JGV3J2G.js";export{m as Departure,o as banInWords,r as useBan};
