import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-RHFVSD5I.js";import"./part-FFTD3HKB.js";export{o as expireGroup,r as expireStore};
