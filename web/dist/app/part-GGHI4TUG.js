import{c as o,d as r,e as m,f as p}from"./part-XXAQELNW.js";import"./part-TD7ACY6H.js";import"./part-IP54ORIX.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
