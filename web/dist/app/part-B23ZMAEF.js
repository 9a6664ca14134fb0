import{c as o,d as r,e as m,f as p}from"./part-DVVQFDN3.js";import"./part-NAKBXJVA.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
