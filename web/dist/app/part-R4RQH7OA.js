import{c as o,d as r,e as m,f as p}from"./part-FFZXSAAJ.js";import"./part-3JGV3J2G.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
