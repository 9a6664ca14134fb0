import{a as o,b as r,c as m}from"./part-T6CG55DG.js";import"./part-7BHDPV25.js";export{o as parse,m as plain,r as starsToBold};
