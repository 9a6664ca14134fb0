import{c as o,d as r,e as m,f as p}from"./part-26SUYX4J.js";import"./part-QOCRMGRU.js";import"./part-SCYLRPL4.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
