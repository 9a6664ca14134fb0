import{c as o,d as r,e as m,f as p}from"./part-KSIUK7OW.js";import"./part-7TBXXPWZ.js";import"./part-3DKREZ6B.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
