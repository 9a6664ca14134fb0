import{a as o,b as r,c as m}from"./part-VHJDYTNS.js";import"./part-ZTAI55UO.js";export{o as HOLDS,r as holdsIn,m as search};
