import{a as o,b as r,c as m}from"./part-C5MJH2O7.js";import"./part-HCW7LGSX.js";export{o as parse,m as plain,r as starsToBold};
