import{c as o,d as r,e as m,f as p}from"./part-UMO7H3G3.js";import"./part-TXUSBOBV.js";import"./part-ZXIX572B.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
