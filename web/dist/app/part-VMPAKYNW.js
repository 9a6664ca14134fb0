import{c as o,d as r,e as m,f as p}from"./part-KINLVGA3.js";import"./part-RHFVSD5I.js";import"./part-FFTD3HKB.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
