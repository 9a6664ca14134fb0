import{a as o,b as r,c as m}from"./part-OCD2GGRC.js";import"./part-JPLTKH4Z.js";import"./part-W6GLHMK5.js";export{o as HOLDS,r as holdsIn,m as search};
