import{a as o}from"./part-CU6X4YCP.js";import"./part-ATHXFI3C.js";import"./part-E7IJAST7.js";import"./part-NQE72N4F.js";import"./part-B53DSQOY.js";export{o as Devices};
