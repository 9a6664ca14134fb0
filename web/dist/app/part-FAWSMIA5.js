import{c as o,d as r,e as m,f as p}from"./part-AGYRA4Y3.js";import"./part-4YC2SM3S.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
