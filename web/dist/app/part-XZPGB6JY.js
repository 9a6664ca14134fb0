import{a as o,b as r,c as m}from"./part-LWEBBHAS.js";import"./part-O4KAI5OJ.js";import"./part-3P4FC3SY.js";export{o as parse,m as plain,r as starsToBold};
