import{c as o,d as r,e as m,f as p}from"./part-VQ4AYZOP.js";import"./part-KRTNZCMD.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
