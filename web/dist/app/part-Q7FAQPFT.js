import{c as o,d as r,e as m,f as p}from"./part-D5JTWFMY.js";import"./part-K2AJVNSB.js";import"./part-QSNJ2RGC.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
