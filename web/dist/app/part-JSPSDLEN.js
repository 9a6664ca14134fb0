import{a as o,b as r,c as m}from"./part-J6REQJBU.js";import"./part-3ZUBZ5Q3.js";export{o as HOLDS,r as holdsIn,m as search};
