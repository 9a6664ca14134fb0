import{a as o,b as r}from"./part-JOVMYTJV.js";import"./part-U6QXF3NA.js";import"./part-UX3AJFHQ.js";import"./part-HSEWWJ2Z.js";export{r as EncryptionPanel,o as EncryptionSummary};
