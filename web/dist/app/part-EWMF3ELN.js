import{a as o,b as r,c as m}from"./part-X3RWXGL5.js";import"./part-KINLVGA3.js";import"./part-RHFVSD5I.js";import"./part-FFTD3HKB.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
