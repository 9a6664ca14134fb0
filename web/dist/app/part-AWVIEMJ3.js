import{a as o,b as r}from"./part-BNQQN2BO.js";import"./part-PJWWQQZI.js";export{r as ExpiryDialog,o as PeriodChoice};
