import{a as o,b as r,c as m}from"./part-X753P7KU.js";import"./part-2HOUFA2A.js";import"./part-Z4ZM4JZT.js";export{o as parse,m as plain,r as starsToBold};
