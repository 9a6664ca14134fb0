import{c as o,d as r,e as m,f as p}from"./part-J5U3T3J2.js";import"./part-LSMZJR3N.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
