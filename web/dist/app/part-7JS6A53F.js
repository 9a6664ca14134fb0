import{a as o,b as r,c as m}from"./part-T3I7NTVL.js";import"./part-IS74MAH7.js";export{o as HOLDS,r as holdsIn,m as search};
