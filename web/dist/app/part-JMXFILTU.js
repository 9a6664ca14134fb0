import{a as o,b as r}from"./part-HKHXWFEH.js";import"./part-SOTPBXQ6.js";import"./part-QOCRMGRU.js";import"./part-SCYLRPL4.js";export{r as ExpiryDialog,o as PeriodChoice};
