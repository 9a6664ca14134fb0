import{c as o,d as r,e as m,f as p}from"./part-GAJSQ6R5.js";import"./part-AMMNDGXC.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
