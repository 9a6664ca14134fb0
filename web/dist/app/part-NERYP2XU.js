import{a as o}from"./part-BAF5Z3Z7.js";import"./part-GON2J7QX.js";import"./part-QESG7JGW.js";import"./part-23TKD63P.js";import"./part-QACPOZ5P.js";export{o as Devices};
