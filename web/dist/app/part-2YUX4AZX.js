import{a as o}from"./part-7UU4AGO2.js";import"./part-ZREWDLFN.js";import"./part-NE4FCR2K.js";export{o as testCalls};
