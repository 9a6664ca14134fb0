import{a as o,b as r}from"./part-K2ZIHUUO.js";import"./part-SNMM5YND.js";import"./part-PCZYXFNL.js";import"./part-IS74MAH7.js";export{r as EncryptionPanel,o as EncryptionSummary};
