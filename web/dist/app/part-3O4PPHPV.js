import{a as o,b as r,c as m}from"./part-6U5LMYAV.js";import"./part-TDY7ZWIE.js";export{o as HOLDS,r as holdsIn,m as search};
