import{c as o,d as r,e as m,f as p}from"./part-TROFD7IE.js";import"./part-QACPOZ5P.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
