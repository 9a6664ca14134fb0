import{c as o,d as r,e as m,f as p}from"./part-GEJRZR3B.js";import"./part-2DC3HAU6.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
