import{a as o,b as r,c as m}from"./part-YBKVXDHM.js";import"./part-37C5I3U3.js";import"./part-XUJAFHVL.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
