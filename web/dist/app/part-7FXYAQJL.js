import{a as o,b as r,c as m}from"./part-E3GD32G5.js";import"./part-WJFT3TJN.js";import"./part-TDY7ZWIE.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
