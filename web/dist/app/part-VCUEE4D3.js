import{a as o,b as r}from"./part-YWLJBOGI.js";import"./part-O45T7BN4.js";import"./part-JEDXB6M2.js";import"./part-6YIWYBP7.js";export{r as EncryptionPanel,o as EncryptionSummary};
