import{c as o,d as r,e as m,f as p}from"./part-3EKG7EXF.js";import"./part-V2W4T72U.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
