import{a as o,b as r,c as m}from"./part-PR2PRPDX.js";import"./part-GRE3DAIP.js";import"./part-VG3HXX5V.js";export{o as HOLDS,r as holdsIn,m as search};
