import{c as o,d as r,e as m,f as p}from"./part-NLHOM7TI.js";import"./part-F6TKOEMA.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
