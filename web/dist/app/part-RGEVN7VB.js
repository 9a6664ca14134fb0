import{a as o,b as r,c as m}from"./part-36NTEEJU.js";import"./part-7QA6ECQ6.js";export{o as parse,m as plain,r as starsToBold};
