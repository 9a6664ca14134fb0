import{a as o,b as r}from"./part-G3AMXRSH.js";import"./part-SKLZQTGQ.js";import"./part-CV7JEQYI.js";import"./part-NAKBXJVA.js";export{r as EncryptionPanel,o as EncryptionSummary};
