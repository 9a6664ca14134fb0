import{c as o,d as r,e as m,f as p}from"./part-RQATTOBX.js";import"./part-N63UTYOR.js";import"./part-76MQGRL2.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
