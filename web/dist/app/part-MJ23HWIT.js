import{c as a,d as b,e as c}from"./part-ISSBTA6Z.js";import"./part-RV424GFS.js";import"./part-A3MWSNR6.js";import"./part-AYHZPDM5.js";export{c as addPreviewLater,a as linkToPreview,b as previewOf};
