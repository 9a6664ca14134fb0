import{a as o}from"./part-NAMNSM2F.js";import"./part-265LIYPL.js";import"./part-DCOI7YMB.js";import"./part-32Z47PBC.js";import"./part-OUJQ2UC4.js";import"./part-B3AMS7JK.js";export{o as Forward};
