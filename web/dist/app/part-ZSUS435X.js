import{a as o,b as r,c as m}from"./part-7OKUBENP.js";import"./part-O4KAI5OJ.js";import"./part-3P4FC3SY.js";export{o as HOLDS,r as holdsIn,m as search};
