import{c as o,d as r,e as m,f as p}from"./part-LZAIGKHI.js";import"./part-IH73QBQY.js";export{p as addPreviewLater,o as linkToPreview,m as previewIn,r as previewOf};
