import{a as o,b as r,c as m}from"./part-OJT3UME6.js";import"./part-XN5HRIH7.js";import"./part-YFTMT4YQ.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
