import{a as o,b as r,c as m}from"./part-MVDH5E2U.js";import"./part-NUKVRRCK.js";export{o as parse,m as plain,r as starsToBold};
