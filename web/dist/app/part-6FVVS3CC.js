import{a as o,b as r,c as m}from"./part-UKOFM7NB.js";import"./part-7WQCHH5A.js";import"./part-W7AXPRBZ.js";export{o as HOLDS,r as holdsIn,m as search};
