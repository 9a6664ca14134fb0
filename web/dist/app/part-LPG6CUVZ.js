import{a as o,b as r,c as m}from"./part-B5QJX3Q6.js";import"./part-Z4SJTM5M.js";import"./part-NMVXSSVN.js";export{o as HOLDS,r as holdsIn,m as search};
