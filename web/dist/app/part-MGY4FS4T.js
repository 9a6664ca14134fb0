import{a as o,b as r}from"./part-YYTOJUMG.js";import"./part-MZSDOP6Z.js";import"./part-FGA6CXVT.js";import"./part-VQXOMQQE.js";export{r as EncryptionPanel,o as EncryptionSummary};
