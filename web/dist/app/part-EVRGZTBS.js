import{c as o,d as r,e as m,f as p}from"./part-ZYE3CLEN.js";import"./part-Z4SJTM5M.js";import"./part-NMVXSSVN.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
