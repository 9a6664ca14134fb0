import{c as o,d as r,e as m,f as p}from"./part-7UCXPM6K.js";import"./part-GRE3DAIP.js";import"./part-VG3HXX5V.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
