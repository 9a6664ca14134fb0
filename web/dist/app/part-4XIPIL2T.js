import{c as o,d as r,e as m,f as p}from"./part-LU37TZM7.js";import"./part-7PIJKIZE.js";import"./part-ORNVFLGD.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
