import{a as o}from"./part-AKNLIW2W.js";import"./part-SRUSNSK4.js";import"./part-QOCRMGRU.js";import"./part-SCYLRPL4.js";export{o as testCalls};
