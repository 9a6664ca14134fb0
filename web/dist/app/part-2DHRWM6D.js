import{a}from"./part-PPIIZZNE.js";import"./part-ZO22GZBD.js";import"./part-SDF3Y32G.js";import"./part-AYHZPDM5.js";export{a as notebookOf};
