import{c as a,d as b,e as c}from"./part-4K7AXC3X.js";import"./part-YLWTB7YJ.js";import"./part-AYHZPDM5.js";export{c as addPreviewLater,a as linkToPreview,b as previewOf};
