import{a as o,b as r}from"./part-46EW5VNC.js";import"./part-LY5KLCIA.js";import"./part-7WQCHH5A.js";import"./part-W7AXPRBZ.js";export{r as ExpiryDialog,o as PeriodChoice};
