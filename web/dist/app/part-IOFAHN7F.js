import{c as o,d as r,e as m,f as p}from"./part-MFS3PV4F.js";import"./part-GSG5M7MV.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
