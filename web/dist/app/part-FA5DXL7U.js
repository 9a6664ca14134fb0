import{c as o,d as r,e as m,f as p}from"./part-YYKAX3P6.js";import"./part-VPXVZM43.js";import"./part-FOYU76BA.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
