import{c as o,d as r,e as m,f as p}from"./part-UXKUJNMB.js";import"./part-BZT4UAVQ.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
