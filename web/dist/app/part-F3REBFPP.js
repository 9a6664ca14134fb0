import{c as o,d as r,e as m,f as p}from"./part-6RNXRZCH.js";import"./part-DELD2KH4.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
