import{a as o,b as r,c as m}from"./part-VVZQS7TW.js";import"./part-NE4FCR2K.js";export{o as HOLDS,r as holdsIn,m as search};
