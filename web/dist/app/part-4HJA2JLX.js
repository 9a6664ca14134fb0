import{a as o,b as r}from"./part-VAGBWIAE.js";import"./part-EAURDCAZ.js";import"./part-T6EZR4IB.js";import"./part-ATR3LLMF.js";export{r as ExpiryDialog,o as PeriodChoice};
