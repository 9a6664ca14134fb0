import{c as o,d as r,e as m,f as p}from"./part-GDSFUR5Z.js";import"./part-VUORVZUD.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
