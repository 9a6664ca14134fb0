import{a as o,b as r,c as m}from"./part-V3YVX3KI.js";import"./part-BPNOQW3B.js";import"./part-A3FFJOY2.js";export{o as HOLDS,r as holdsIn,m as search};
