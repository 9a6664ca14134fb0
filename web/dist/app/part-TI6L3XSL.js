import{a as o,b as r,c as m}from"./part-DFXQFDT5.js";import"./part-UMO7H3G3.js";import"./part-TXUSBOBV.js";import"./part-ZXIX572B.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
