import{c as o,d as r,e as m,f as p}from"./part-UQVFHB5J.js";import"./part-BFRG5Z4T.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
