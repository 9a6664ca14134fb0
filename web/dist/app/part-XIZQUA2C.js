import{a as o,b as r,c as m}from"./part-EVX6Z4AI.js";import"./part-7QA6ECQ6.js";export{o as HOLDS,r as holdsIn,m as search};
