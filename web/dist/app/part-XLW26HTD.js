import{c as o,d as r,e as m,f as p}from"./part-O7CGXEW4.js";import"./part-EXBL6LDN.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
