import{a as o,b as r,c as m}from"./part-EQ5ITHYK.js";import"./part-T6EZR4IB.js";import"./part-ATR3LLMF.js";export{o as parse,m as plain,r as starsToBold};
