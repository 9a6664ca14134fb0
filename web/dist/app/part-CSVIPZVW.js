import{c as o,d as r,e as m,f as p}from"./part-HLDLGRKQ.js";import"./part-NRHLLKAA.js";import"./part-5VR57PT3.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
