import{a as o,b as r}from"./part-6P3DWA5E.js";import"./part-O76YPGCJ.js";import"./part-QLG2C55I.js";import"./part-Z2E3CB6L.js";export{r as EncryptionPanel,o as EncryptionSummary};
