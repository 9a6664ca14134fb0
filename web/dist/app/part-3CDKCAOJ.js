import{c as o,d as r,e as m,f as p}from"./part-RE3B4A7L.js";import"./part-F45VHSNP.js";import"./part-BC764GDK.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
