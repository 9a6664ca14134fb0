import{a as o,b as r,c as m}from"./part-OW7DSFPA.js";import"./part-7PIJKIZE.js";import"./part-ORNVFLGD.js";export{o as HOLDS,r as holdsIn,m as search};
