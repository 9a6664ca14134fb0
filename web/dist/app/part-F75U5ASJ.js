import{c as o,d as r,e as m,f as p}from"./part-T2CZ7PZR.js";import"./part-NXQ5OKCL.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
