import{a as o}from"./part-UPKH7PVQ.js";import"./part-GUD3YDAZ.js";import"./part-PPPNY7UA.js";import"./part-U7LSGPCA.js";export{o as testCalls};
