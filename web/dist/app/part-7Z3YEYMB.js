import{a as o,b as r,c as m}from"./part-KAN4QMFW.js";import"./part-SM2Y7HMR.js";import"./part-PJWWQQZI.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
