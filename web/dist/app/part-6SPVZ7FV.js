import{a as o,b as r,c as m}from"./part-YTFCVRTK.js";import"./part-2DC3HAU6.js";export{o as parse,m as plain,r as starsToBold};
