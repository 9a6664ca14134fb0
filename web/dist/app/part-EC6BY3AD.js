import{c as o,d as r,e as m,f as p}from"./part-AJSNRG53.js";import"./part-HCW7LGSX.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
