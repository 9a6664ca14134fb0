import{c as o,d as r,e as m,f as p}from"./part-D3HPBMXR.js";import"./part-SAY6ROPR.js";import"./part-YWDCWSSR.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
