import{a as o,b as r,c as m}from"./part-LHV5ESZV.js";import"./part-Y6Q2LHJB.js";import"./part-T6EZR4IB.js";import"./part-ATR3LLMF.js";export{r as LinkCard,m as LinkDraft,o as PreviewPicture};
