import{a as o}from"./part-DQ6RDY7U.js";import"./part-XQDFFAQ6.js";import"./part-ZTAI55UO.js";export{o as testCalls};
