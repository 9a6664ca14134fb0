import{a as o,b as r}from"./part-XSBCBUB2.js";import"./part-WG5O5DLS.js";import"./part-QHNBERIX.js";import"./part-6L5LYLWP.js";export{r as EncryptionPanel,o as EncryptionSummary};
