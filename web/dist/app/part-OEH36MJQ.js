import{c as o,d as r,e as m,f as p}from"./part-WCFQKDPT.js";import"./part-4RCMGIDR.js";import"./part-A6WWG3JF.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
