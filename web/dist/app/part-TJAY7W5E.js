import{a as o}from"./part-QMZGZCON.js";import"./part-Y6UYARGP.js";import"./part-2FGMS5AW.js";import"./part-T6ISPJBP.js";import"./part-5Y5IB3ZW.js";import"./part-PVFGOOTN.js";export{o as Forward};
