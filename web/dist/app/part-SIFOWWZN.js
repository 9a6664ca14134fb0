import{a as o,b as r,c as m}from"./part-EX2UH5PH.js";import"./part-DMALRSD7.js";export{o as parse,m as plain,r as starsToBold};
