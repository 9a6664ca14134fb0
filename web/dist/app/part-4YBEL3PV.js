import{a as o,b as r}from"./part-3ZNJUNTR.js";import"./part-QU6AO4GB.js";import"./part-JKMLXVJ4.js";import"./part-Y5XWJ2LO.js";export{r as EncryptionPanel,o as EncryptionSummary};
