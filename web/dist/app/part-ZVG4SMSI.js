import{a as o,b as r}from"./part-FDLCCVEF.js";import"./part-SDSF6KIR.js";import"./part-V76ZT5ZJ.js";import"./part-ZTAI55UO.js";export{r as EncryptionPanel,o as EncryptionSummary};
