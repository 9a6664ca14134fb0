import{a as o,b as r}from"./part-6YYYE3LC.js";import"./part-6BWVWCKA.js";import"./part-MGBI6NVV.js";import"./part-NE4FCR2K.js";export{r as EncryptionPanel,o as EncryptionSummary};
