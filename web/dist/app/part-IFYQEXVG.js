import{a as o,b as r}from"./part-OYR2K4JJ.js";import"./part-XXQZ7NUB.js";import"./part-QOSITKL4.js";import"./part-B52IB6VL.js";export{r as EncryptionPanel,o as EncryptionSummary};
