import{c as o,d as r,e as m,f as p}from"./part-AEKITH6V.js";import"./part-PVFGOOTN.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
