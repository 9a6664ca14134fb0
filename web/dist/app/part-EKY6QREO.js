import{a as o,b as r}from"./part-ZKKJDUER.js";import"./part-DEEGJ55R.js";import"./part-5XY6MRGC.js";import"./part-LSMZJR3N.js";export{r as EncryptionPanel,o as EncryptionSummary};
