import{c as o,d as r,e as m,f as p}from"./part-CZ25OKFE.js";import"./part-NE4FCR2K.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
