import{c as o,d as r,e as m,f as p}from"./part-Y6Q2LHJB.js";import"./part-T6EZR4IB.js";import"./part-ATR3LLMF.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
