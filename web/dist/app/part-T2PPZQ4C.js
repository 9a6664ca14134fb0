import{a as o}from"./part-TALETXKH.js";import"./part-QX7E4AIX.js";import"./part-Z4SJTM5M.js";import"./part-NMVXSSVN.js";export{o as testCalls};
