import{c as o,d as r,e as m,f as p}from"./part-B57QXW7Y.js";import"./part-Z2E3CB6L.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
