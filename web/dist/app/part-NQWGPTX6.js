import{a as o,b as r}from"./part-EYU4NWRU.js";import"./part-ERFJ5Y5N.js";import"./part-JWFGIWUO.js";import"./part-6SFCOIBB.js";export{r as EncryptionPanel,o as EncryptionSummary};
