import{a as o,b as r}from"./part-MAELEAYN.js";import"./part-OR3VXMW2.js";import"./part-JBNS7ADJ.js";import"./part-DMALRSD7.js";export{r as EncryptionPanel,o as EncryptionSummary};
