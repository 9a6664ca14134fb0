import{a as o,b as r,c as m}from"./part-S62LX7IM.js";import"./part-UVVDZDN5.js";import"./part-7D5WLAUI.js";import"./part-F3GGP45R.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
