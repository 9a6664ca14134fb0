import{a as o,b as r,c as m}from"./part-VO73H7II.js";import"./part-UVCMRFMK.js";import"./part-B53DSQOY.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
