import{c as o,d as r,e as m,f as p}from"./part-4LNWRQW6.js";import"./part-O4KAI5OJ.js";import"./part-3P4FC3SY.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
