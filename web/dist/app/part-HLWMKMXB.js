import{c as o,d as r,e as m,f as p}from"./part-2NTFBYD3.js";import"./part-U2VPRJIP.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
