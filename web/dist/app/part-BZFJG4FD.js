import{a as o}from"./part-WLBGOB52.js";import"./part-ZKYHEOMB.js";import"./part-37LZ2PVS.js";import"./part-WWHUMWYD.js";import"./part-7QA6ECQ6.js";export{o as Devices};
