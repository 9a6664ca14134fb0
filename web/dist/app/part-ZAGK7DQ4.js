import{a as o,b as r,c as m}from"./part-CDIANL7E.js";import"./part-U2VPRJIP.js";export{o as HOLDS,r as holdsIn,m as search};
