import{c as o,d as r,e as m,f as p}from"./part-2AFSMGIC.js";import"./part-4ITTNIDF.js";import"./part-75JRLYNS.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
