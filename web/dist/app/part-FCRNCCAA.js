import{a as o,b as r,c as m}from"./part-FPUNWSBP.js";import"./part-IGGX6A6P.js";import"./part-E2JJF6VB.js";export{o as parse,m as plain,r as starsToBold};
