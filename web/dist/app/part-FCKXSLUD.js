import{a as o,b as r}from"./part-K4ZYR2OF.js";import"./part-EG6WAA6I.js";import"./part-652DOY3Y.js";import"./part-5RB7SNJA.js";export{r as EncryptionPanel,o as EncryptionSummary};
