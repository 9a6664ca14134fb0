import{c as o,d as r,e as m,f as p}from"./part-LYIZJ2HY.js";import"./part-NNZYFQHB.js";import"./part-ASGEF2BY.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
