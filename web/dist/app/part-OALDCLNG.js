import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-T6EZR4IB.js";import"./part-ATR3LLMF.js";export{o as expireGroup,r as expireStore};
