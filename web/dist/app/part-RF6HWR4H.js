import{c as o,d as r,e as m,f as p}from"./part-4F3Z5C74.js";import"./part-B3AMS7JK.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
