import{c as o,d as r,e as m,f as p}from"./part-6FF7VSCD.js";import"./part-7BHDPV25.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
