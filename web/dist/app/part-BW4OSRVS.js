import{a as o,b as r,c as m}from"./part-TKAGGNIK.js";import"./part-X54CXPG4.js";import"./part-MZ3URJOT.js";import"./part-4YC2SM3S.js";export{m as Departure,o as banInWords,r as useBan};
