import{a as o}from"./part-T4X5TI2M.js";import"./part-QOCRMGRU.js";import"./part-SCYLRPL4.js";export{o as words};
