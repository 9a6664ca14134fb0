import{c as o,d as r,e as m,f as p}from"./part-5LOWOICT.js";import"./part-G5F4RMEQ.js";import"./part-A7AG635J.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
