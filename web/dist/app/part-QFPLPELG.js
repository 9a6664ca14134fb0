import{c as o,d as r,e as m,f as p}from"./part-FZCGM6IL.js";import"./part-PPPNY7UA.js";import"./part-U7LSGPCA.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
