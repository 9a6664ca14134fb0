import{c as o,d as r,e as m,f as p}from"./part-7Q4RWQV2.js";import"./part-7B2VB42W.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
