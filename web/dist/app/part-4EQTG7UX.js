import{a as o}from"./part-DUWJG4AW.js";import"./part-TCLRHYOV.js";import"./part-ZDSHOIRF.js";import"./part-EXBL6LDN.js";export{o as Hits};
