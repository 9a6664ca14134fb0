import{c as o,d as r,e as m,f as p}from"./part-UVVDZDN5.js";import"./part-7D5WLAUI.js";import"./part-F3GGP45R.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
