import{c as o,d as r,e as m,f as p}from"./part-PQRYO66P.js";import"./part-MGTY7JVR.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
