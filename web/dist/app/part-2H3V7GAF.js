import{a as o,b as r}from"./part-BSTTXYBD.js";import"./part-FUGPECQF.js";import"./part-5XQT2VLI.js";import"./part-DELD2KH4.js";export{r as EncryptionPanel,o as EncryptionSummary};
