import{a as o,b as r}from"./part-2P44GC4A.js";import"./part-6RUXNOWX.js";import"./part-ZG3BE453.js";import"./part-BZT4UAVQ.js";export{r as EncryptionPanel,o as EncryptionSummary};
