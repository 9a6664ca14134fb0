import{c as o,d as r,e as m,f as p}from"./part-XURWQ4HY.js";import"./part-BY4FQDX3.js";import"./part-TQZ3DI2Q.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
