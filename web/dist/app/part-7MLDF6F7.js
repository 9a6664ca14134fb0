import{a as o,b as r,c as m}from"./part-KFMX2JI5.js";import"./part-4SOLH3L3.js";export{o as HOLDS,r as holdsIn,m as search};
