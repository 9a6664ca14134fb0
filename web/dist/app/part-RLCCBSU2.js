import{c as o,d as r,e as m,f as p}from"./part-OOWEJ6VY.js";import"./part-KNYTQJ7Q.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
