import{a as o,b as r}from"./part-C6TV2MBS.js";import"./part-FXYH774F.js";import"./part-PWOFFLSD.js";import"./part-XUJAFHVL.js";export{r as EncryptionPanel,o as EncryptionSummary};
