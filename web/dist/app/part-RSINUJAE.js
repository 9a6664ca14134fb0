import{a as o}from"./part-XZF2YPWY.js";import"./part-P5K3H5K4.js";import"./part-OYVBMUYQ.js";import"./part-S2QFQGBR.js";import"./part-QXRPEO5P.js";import"./part-JDCGW3RG.js";export{o as Forward};
