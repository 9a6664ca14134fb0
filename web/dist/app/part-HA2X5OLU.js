import{c as o,d as r,e as m,f as p}from"./part-JVLMRS5S.js";import"./part-JPLTKH4Z.js";import"./part-W6GLHMK5.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
