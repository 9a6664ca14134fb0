import{c as o,d as r,e as m,f as p}from"./part-SHETYRZT.js";import"./part-IS2TOOME.js";import"./part-NBJ7DMMM.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
