import{c as o,d as r,e as m,f as p}from"./part-ZBZX3F34.js";import"./part-35FLPPZY.js";import"./part-ZK76VZ72.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
