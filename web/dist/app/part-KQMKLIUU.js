import{c as o,d as r,e as m,f as p}from"./part-M6RPOSJB.js";import"./part-IS74MAH7.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
