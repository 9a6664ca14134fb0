import{a as o,b as r,c as m}from"./part-IVBX4LLJ.js";import"./part-TDY7ZWIE.js";export{o as parse,m as plain,r as starsToBold};
