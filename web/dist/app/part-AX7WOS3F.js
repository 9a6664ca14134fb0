import{c as o,d as r,e as m,f as p}from"./part-MKE5CGXU.js";import"./part-ALEBXD2K.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
