import{c as o,d as r,e as m,f as p}from"./part-K6PQ7ZSM.js";import"./part-DMALRSD7.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
