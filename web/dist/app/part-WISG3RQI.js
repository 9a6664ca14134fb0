import{c as o,d as r,e as m,f as p}from"./part-W2GDBGI7.js";import"./part-HPZX3JLT.js";import"./part-VBG6P66A.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
