import{a as o,b as r,c as m}from"./part-N3TX4IAR.js";import"./part-VPXVZM43.js";import"./part-FOYU76BA.js";export{o as parse,m as plain,r as starsToBold};
