import{a as o,b as r,c as m}from"./part-FQMIG2VM.js";import"./part-GP6QO5YG.js";import"./part-VZ2GHGZN.js";import"./part-W57TWSV3.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
