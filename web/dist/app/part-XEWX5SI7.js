import{a as o,b as r}from"./part-PQSBVP3E.js";import"./part-RU4EURGL.js";import"./part-XUEBBK3L.js";import"./part-3ZUBZ5Q3.js";export{r as EncryptionPanel,o as EncryptionSummary};
