import{a as o,b as r}from"./part-2QDQBJOU.js";import"./part-D7ZANB5Y.js";import"./part-Y4N7GGWX.js";import"./part-4SOLH3L3.js";export{r as EncryptionPanel,o as EncryptionSummary};
