import{c as o,d as r,e as m,f as p}from"./part-PB626DV2.js";import"./part-3ZUBZ5Q3.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
