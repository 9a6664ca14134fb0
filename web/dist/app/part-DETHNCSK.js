import{a as o,b as r,c as m}from"./part-AEK4G7KT.js";import"./part-HSEWWJ2Z.js";export{o as HOLDS,r as holdsIn,m as search};
