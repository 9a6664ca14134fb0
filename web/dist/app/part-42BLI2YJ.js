import{a as o,b as r}from"./part-BWVV6EAJ.js";import"./part-RRL2S2QT.js";import"./part-JINIORXK.js";import"./part-2DC3HAU6.js";export{r as EncryptionPanel,o as EncryptionSummary};
