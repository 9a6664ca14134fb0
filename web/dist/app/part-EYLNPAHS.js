import{c as a,d as b,e as c}from"./part-2X5PKYXO.js";import"./part-OEO2BQ3Q.js";import"./part-SDF3Y32G.js";import"./part-AYHZPDM5.js";export{c as addPreviewLater,a as linkToPreview,b as previewOf};
