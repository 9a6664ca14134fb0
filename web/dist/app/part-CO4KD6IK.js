import{a as o}from"./part-XGCXEHE3.js";import"./part-L55OWPKH.js";import"./part-ETOVGHF5.js";import"./part-QORHJGLT.js";import"./part-664SVHKA.js";import"./part-6L5LYLWP.js";export{o as Forward};
