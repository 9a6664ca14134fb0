import{c as o,d as r,e as m,f as p}from"./part-BV2KMC5C.js";import"./part-B52IB6VL.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
