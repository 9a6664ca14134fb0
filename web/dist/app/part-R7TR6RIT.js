import{c as o,d as r,e as m,f as p}from"./part-XYLC4JJL.js";import"./part-X6SBV6IQ.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
