import{a as o,b as r}from"./part-IRK5KHUT.js";import"./part-DQOA2CR5.js";import"./part-HPZX3JLT.js";import"./part-VBG6P66A.js";export{r as ExpiryDialog,o as PeriodChoice};
