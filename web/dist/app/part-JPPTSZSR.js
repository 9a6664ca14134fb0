import{a as o,b as r,c as m}from"./part-WH5LLXHT.js";import"./part-3GJ4MI4P.js";import"./part-TFKC2NTX.js";export{o as HOLDS,r as holdsIn,m as search};
