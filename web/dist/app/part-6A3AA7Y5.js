import{c as o,d as r,e as m,f as p}from"./part-2STG2P2D.js";import"./part-G2DOYTGT.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
