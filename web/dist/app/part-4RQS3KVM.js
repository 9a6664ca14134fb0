import{c as o,d as r,e as m,f as p}from"./part-MMUQ6W3V.js";import"./part-IGGX6A6P.js";import"./part-E2JJF6VB.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
