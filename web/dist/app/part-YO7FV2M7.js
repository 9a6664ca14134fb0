import{c as o,d as r,e as m,f as p}from"./part-KW4R3W5M.js";import"./part-WDNPERLX.js";import"./part-K2CA4SSD.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
