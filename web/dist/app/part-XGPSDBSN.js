import{a as o,b as r}from"./part-D6PDPGBF.js";import"./part-VNB3VFZ6.js";import"./part-7D5WLAUI.js";import"./part-F3GGP45R.js";export{r as ExpiryDialog,o as PeriodChoice};
