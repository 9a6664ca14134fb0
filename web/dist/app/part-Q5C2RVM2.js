import{a as o,b as r,c as m}from"./part-3VQ77QVX.js";import"./part-QOCRMGRU.js";import"./part-SCYLRPL4.js";export{o as HOLDS,r as holdsIn,m as search};
