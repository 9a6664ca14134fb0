import{a as o,b as r,c as m}from"./part-7AYOS7TT.js";import"./part-4RCMGIDR.js";import"./part-A6WWG3JF.js";export{o as HOLDS,r as holdsIn,m as search};
