import{c as o,d as r,e as m,f as p}from"./part-UVCMRFMK.js";import"./part-B53DSQOY.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
