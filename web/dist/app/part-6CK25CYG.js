import{a as o,b as r}from"./part-WST343VW.js";import"./part-VL24EX6Z.js";import"./part-G5YWC75G.js";import"./part-U2VPRJIP.js";export{r as EncryptionPanel,o as EncryptionSummary};
