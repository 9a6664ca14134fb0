import{a as o,b as r,c as m}from"./part-5FR5TXXL.js";import"./part-4RCMGIDR.js";import"./part-A6WWG3JF.js";export{o as parse,m as plain,r as starsToBold};
