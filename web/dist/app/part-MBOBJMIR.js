import{c as o,d as r,e as m,f as p}from"./part-WJFT3TJN.js";import"./part-TDY7ZWIE.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
