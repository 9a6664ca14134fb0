import{a as o,b as r,c as m}from"./part-W7G76LL2.js";import"./part-SSXEGSWB.js";import"./part-DOVUZMR5.js";export{o as HOLDS,r as holdsIn,m as search};
