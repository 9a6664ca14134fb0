import{c as o,d as r,e as m,f as p}from"./part-L5BWHQMC.js";import"./part-JDYPSYYN.js";import"./part-KQSEPV6M.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
