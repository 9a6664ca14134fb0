import{a as o}from"./part-2M46HPGR.js";import"./part-3RWK3AE6.js";import"./part-JMCJ2UOL.js";import"./part-OHG2VLUB.js";import"./part-GWWBES6S.js";import"./part-NUKVRRCK.js";export{o as Forward};
