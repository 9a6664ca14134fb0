import{c as o,d as r,e as m,f as p}from"./part-4BRGQJHO.js";import"./part-2HOUFA2A.js";import"./part-Z4ZM4JZT.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
