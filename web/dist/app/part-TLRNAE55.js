import{c as o,d as r,e as m,f as p}from"./part-ULME6TXN.js";import"./part-3GJ4MI4P.js";import"./part-TFKC2NTX.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
