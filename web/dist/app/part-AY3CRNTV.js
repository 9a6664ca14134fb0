import{c as o,d as r,e as m,f as p}from"./part-BXLJS5OF.js";import"./part-5CZI2D45.js";import"./part-EQMRGJ64.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
