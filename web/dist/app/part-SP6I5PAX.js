import{a as o,b as r}from"./part-36MJSWEX.js";import"./part-V42GCV6P.js";import"./part-4GP7YCAQ.js";import"./part-7QA6ECQ6.js";export{r as EncryptionPanel,o as EncryptionSummary};
