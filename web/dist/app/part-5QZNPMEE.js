import{a as o,b as r,c as m}from"./part-UG3H7I2X.js";import"./part-VQXOMQQE.js";export{o as HOLDS,r as holdsIn,m as search};
