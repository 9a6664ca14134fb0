import{a as o}from"./part-YVRSOP7P.js";import"./part-R4CDCI66.js";import"./part-MNNMRXPM.js";import"./part-VYY3D5XM.js";export{o as Hits};
