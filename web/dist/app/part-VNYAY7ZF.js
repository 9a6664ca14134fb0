import{c as o,d as r,e as m,f as p}from"./part-OD32G633.js";import"./part-BPNOQW3B.js";import"./part-A3FFJOY2.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
