import{c as o,d as r,e as m,f as p}from"./part-NZQOSDT3.js";import"./part-VYY3D5XM.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
