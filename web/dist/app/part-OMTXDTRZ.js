import{a as o,b as r}from"./part-UIUL7PFZ.js";import"./part-SY53MXBN.js";import"./part-5UZ5UYCZ.js";import"./part-7BHDPV25.js";export{r as EncryptionPanel,o as EncryptionSummary};
