import{c as o,d as r,e as m,f as p}from"./part-L7CAZMSJ.js";import"./part-6SFCOIBB.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
