import{c as o,d as r,e as m,f as p}from"./part-37C5I3U3.js";import"./part-XUJAFHVL.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
