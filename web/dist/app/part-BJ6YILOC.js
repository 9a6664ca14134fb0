import{a as o}from"./part-GKAE5PM7.js";import"./part-6UMSF4K7.js";import"./part-U3TVB6JR.js";import"./part-G2DOYTGT.js";export{o as Hits};
