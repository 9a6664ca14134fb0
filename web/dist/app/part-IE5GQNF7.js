import{a as o,b as r}from"./part-O6AJCQBV.js";import"./part-MWUGPN5R.js";import"./part-MRVD623A.js";import"./part-PWPSAPFT.js";export{r as ExpiryDialog,o as PeriodChoice};
