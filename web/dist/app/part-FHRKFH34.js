import{a as o,b as r,c as m}from"./part-IYVNORFM.js";import"./part-7B2VB42W.js";export{o as parse,m as plain,r as starsToBold};
