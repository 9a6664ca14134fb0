import{a as o,b as r}from"./part-SVFTTLHR.js";import"./part-344YPTDR.js";import"./part-VZ2GHGZN.js";import"./part-W57TWSV3.js";export{r as ExpiryDialog,o as PeriodChoice};
