import{c as o,d as r,e as m,f as p}from"./part-3UXNR6LE.js";import"./part-2QUPG67L.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
