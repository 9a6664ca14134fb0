import{a as o,b as r,c as m}from"./part-UPWHES7B.js";import"./part-IKWB4ZXT.js";export{o as parse,m as plain,r as starsToBold};
