import{a as o,b as r,c as m}from"./part-REXU66KR.js";import"./part-NAKBXJVA.js";export{o as HOLDS,r as holdsIn,m as search};
