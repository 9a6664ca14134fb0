import{c as o,d as r,e as m,f as p}from"./part-PFR72LSI.js";import"./part-EH5KDO3S.js";import"./part-AQ64BLSU.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
