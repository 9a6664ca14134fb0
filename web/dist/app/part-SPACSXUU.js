import{c as o,d as r,e as m,f as p}from"./part-3K7SHZG7.js";import"./part-7WQCHH5A.js";import"./part-W7AXPRBZ.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
