import{c as o,d as r,e as m,f as p}from"./part-LU47QAO7.js";import"./part-SSXEGSWB.js";import"./part-DOVUZMR5.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
