import{c as o,d as r,e as m,f as p}from"./part-54BVWXMJ.js";import"./part-WZGBCDBM.js";import"./part-AJV24D6M.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
