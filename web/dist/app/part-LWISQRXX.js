import{c as o,d as r,e as m,f as p}from"./part-UR4DW5J2.js";import"./part-6YIWYBP7.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
