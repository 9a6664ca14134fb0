import{c as o,d as r,e as m,f as p}from"./part-G6RHUZ5W.js";import"./part-7QA6ECQ6.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
