import{e as o}from"./part-7XNJPZUE.js";import"./part-AAYKD32U.js";import"./part-RNXGZIRW.js";import"./part-LSMZJR3N.js";export{o as Devices};
