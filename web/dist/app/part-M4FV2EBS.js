import{a as o,b as r,c as m}from"./part-RYPTH2GJ.js";import"./part-KRTNZCMD.js";export{o as parse,m as plain,r as starsToBold};
