import{a as o,b as r,c as m}from"./part-YS7XDYQZ.js";import"./part-WZGBCDBM.js";import"./part-AJV24D6M.js";export{o as HOLDS,r as holdsIn,m as search};
