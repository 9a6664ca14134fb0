import{a as o,b as r}from"./part-HJN6VOCM.js";import"./part-J25B6IVK.js";import"./part-C7IG6KYE.js";import"./part-TDY7ZWIE.js";export{r as EncryptionPanel,o as EncryptionSummary};
