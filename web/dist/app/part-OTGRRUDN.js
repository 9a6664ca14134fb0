import{a as o,b as r,c as m}from"./part-RDWSSSDT.js";import"./part-NRHLLKAA.js";import"./part-5VR57PT3.js";export{o as HOLDS,r as holdsIn,m as search};
