import{c as o,d as r,e as m,f as p}from"./part-QZNPKO6Y.js";import"./part-5RB7SNJA.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
