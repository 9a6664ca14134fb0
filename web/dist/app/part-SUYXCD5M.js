import{a as o}from"./part-R25ZXANV.js";import"./part-Z4SJTM5M.js";import"./part-NMVXSSVN.js";export{o as toggleMark};
