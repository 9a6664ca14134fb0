import{a as o}from"./part-B64XC3UI.js";import"./part-EUTHJ6YF.js";import"./part-57MF5TMC.js";import"./part-VPV6E2S4.js";import"./part-Z2E3CB6L.js";export{o as Devices};
