import{a as o,b as r,c as m}from"./part-DHLR5E5E.js";import"./part-HOH3NJQ6.js";import"./part-2NYKQKND.js";export{o as HOLDS,r as holdsIn,m as search};
