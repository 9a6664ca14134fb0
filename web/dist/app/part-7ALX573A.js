import{c as o,d as r,e as m,f as p}from"./part-SQOK2XN5.js";import"./part-VQXOMQQE.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
