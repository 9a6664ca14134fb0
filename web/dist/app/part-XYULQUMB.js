import{c as o,d as r,e as m,f as p}from"./part-6WLYJCBR.js";import"./part-ZTAI55UO.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
