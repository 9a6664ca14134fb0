import{a as o,b as r}from"./part-DIQXXGKN.js";import"./part-BLBR65BL.js";import"./part-ZKUPPDD4.js";import"./part-F6TKOEMA.js";export{r as EncryptionPanel,o as EncryptionSummary};
