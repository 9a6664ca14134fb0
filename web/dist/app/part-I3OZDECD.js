import{c as o,d as r,e as m,f as p}from"./part-SM2Y7HMR.js";import"./part-PJWWQQZI.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
