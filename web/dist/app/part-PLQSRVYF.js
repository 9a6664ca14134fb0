import{c as o,d as r,e as m,f as p}from"./part-VEL5QCDV.js";import"./part-6L5LYLWP.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
