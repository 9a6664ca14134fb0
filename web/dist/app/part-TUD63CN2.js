import{c as o,d as r,e as m,f as p}from"./part-EWZ7UWBI.js";import"./part-JDCGW3RG.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
