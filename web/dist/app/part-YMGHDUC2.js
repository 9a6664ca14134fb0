import{c as o,d as r,e as m,f as p}from"./part-UD6N45QH.js";import"./part-I2PM2DAV.js";import"./part-ONPXYH34.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
