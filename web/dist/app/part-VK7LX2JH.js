import{c as o,d as r,e as m,f as p}from"./part-742SYPSH.js";import"./part-EGH2KJSW.js";import"./part-VINVW2JF.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
