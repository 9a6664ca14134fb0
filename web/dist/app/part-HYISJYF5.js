import{a as o,b as r}from"./part-TL7HFXVO.js";import"./part-DL2LMZEO.js";import"./part-HDIYB6BE.js";import"./part-7TDMUSDX.js";export{r as EncryptionPanel,o as EncryptionSummary};
