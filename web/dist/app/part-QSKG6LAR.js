import{c as o,d as r,e as m,f as p}from"./part-IJLRKDW3.js";import"./part-HSEWWJ2Z.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
