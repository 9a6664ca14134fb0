import{a as o,b as r}from"./part-K25FW3X7.js";import"./part-RN6PPIJN.js";import"./part-ZCWZRTVY.js";import"./part-B53DSQOY.js";export{r as EncryptionPanel,o as EncryptionSummary};
