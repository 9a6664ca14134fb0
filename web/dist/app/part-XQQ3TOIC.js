import{a as o,b as r}from"./part-ZDGBAZY3.js";import"./part-HCSYSFBM.js";import"./part-XDQO7E4U.js";import"./part-ALEBXD2K.js";export{r as EncryptionPanel,o as EncryptionSummary};
