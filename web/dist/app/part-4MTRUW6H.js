import{a as o,b as r,c as m}from"./part-4YOFN3BJ.js";import"./part-WZGBCDBM.js";import"./part-AJV24D6M.js";export{o as parse,m as plain,r as starsToBold};
