import{a as o,b as r,c as m}from"./part-XFQAPMPP.js";import"./part-Y5XWJ2LO.js";export{o as HOLDS,r as holdsIn,m as search};
