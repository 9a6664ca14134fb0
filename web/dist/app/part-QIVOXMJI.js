import{a as o}from"./part-7GVR6QSL.js";import"./part-QOCRMGRU.js";import"./part-SCYLRPL4.js";export{o as toggleMark};
