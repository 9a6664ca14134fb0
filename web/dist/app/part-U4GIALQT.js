import{c as o,d as r,e as m,f as p}from"./part-XN5HRIH7.js";import"./part-YFTMT4YQ.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
