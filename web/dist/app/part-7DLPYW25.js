import{c as o,d as r,e as m,f as p}from"./part-ELN4QRK7.js";import"./part-Y5XWJ2LO.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
