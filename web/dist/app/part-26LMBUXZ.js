import{a as o,b as r,c as m}from"./part-EEBT7UQB.js";import"./part-MRVD623A.js";import"./part-PWPSAPFT.js";export{o as HOLDS,r as holdsIn,m as search};
