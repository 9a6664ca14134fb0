import{a as o}from"./part-V2XWFBL7.js";import"./part-DI527BIA.js";import"./part-EGH2KJSW.js";import"./part-VINVW2JF.js";export{o as testCalls};
