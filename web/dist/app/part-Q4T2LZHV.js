import{a as o,b as r,c as m}from"./part-3B4VG4TV.js";import"./part-LZAIGKHI.js";import"./part-IH73QBQY.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
