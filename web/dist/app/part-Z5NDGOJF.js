import{a as o,b as r}from"./part-N3IPQO3Y.js";import"./part-JUYGQLCZ.js";import"./part-I7K66XTE.js";import"./part-QACPOZ5P.js";export{r as EncryptionPanel,o as EncryptionSummary};
