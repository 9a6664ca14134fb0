import{c as o,d as r,e as m,f as p}from"./part-R4V5XMMH.js";import"./part-PWGTP2WI.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
