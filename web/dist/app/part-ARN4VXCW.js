import{c as o,d as r,e as m,f as p}from"./part-3E6DOC5O.js";import"./part-7TDMUSDX.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
