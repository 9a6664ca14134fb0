import{a as o,b as r,c as m}from"./part-643XPN7O.js";import"./part-PFR72LSI.js";import"./part-EH5KDO3S.js";import"./part-AQ64BLSU.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
