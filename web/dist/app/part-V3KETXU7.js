import{c as o,d as r,e as m,f as p}from"./part-WV3P6WVM.js";import"./part-4SOLH3L3.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
