import{c as o,d as r,e as m,f as p}from"./part-IAA6EBPW.js";import"./part-HOH3NJQ6.js";import"./part-2NYKQKND.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
