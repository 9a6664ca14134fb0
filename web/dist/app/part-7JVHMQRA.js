import{a as o,b as r}from"./part-KGGQ3IPL.js";import"./part-LJ7OGVX7.js";import"./part-RHFVSD5I.js";import"./part-FFTD3HKB.js";export{r as ExpiryDialog,o as PeriodChoice};
