import{a as o,b as r,c as m}from"./part-4ANGMS7Y.js";import"./part-IS2TOOME.js";import"./part-NBJ7DMMM.js";export{o as HOLDS,r as holdsIn,m as search};
