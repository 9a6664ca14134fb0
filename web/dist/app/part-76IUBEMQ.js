import{a as o,b as r}from"./part-IKB4LMAA.js";import"./part-BVUOPOXW.js";import"./part-GRE3DAIP.js";import"./part-VG3HXX5V.js";export{r as ExpiryDialog,o as PeriodChoice};
