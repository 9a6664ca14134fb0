import{a as o,b as r,c as m}from"./part-T6RXRVQY.js";import"./part-D5JTWFMY.js";import"./part-K2AJVNSB.js";import"./part-QSNJ2RGC.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
