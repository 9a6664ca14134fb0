import{c as o,d as r,e as m,f as p}from"./part-GP6QO5YG.js";import"./part-VZ2GHGZN.js";import"./part-W57TWSV3.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
