import{c as o,d as r,e as m,f as p}from"./part-NGTLWYRI.js";import"./part-MRVD623A.js";import"./part-PWPSAPFT.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
