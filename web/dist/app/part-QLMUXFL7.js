import{c as o,d as r,e as m,f as p}from"./part-DVJUZ7RW.js";import"./part-YGQFHEMM.js";import"./part-77PAWBG3.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
