import{a as o,b as r}from"./part-RRSXEQIE.js";import"./part-SKS3K4AU.js";import"./part-WEPPMEC3.js";import"./part-YFTMT4YQ.js";export{r as EncryptionPanel,o as EncryptionSummary};
