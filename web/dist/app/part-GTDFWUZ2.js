import{c as o,d as r,e as m,f as p}from"./part-CM2QCC7N.js";import"./part-IKWB4ZXT.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
