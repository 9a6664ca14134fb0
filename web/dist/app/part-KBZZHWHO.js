import{a as o}from"./part-TDUYWQ66.js";import"./part-ERMDW4PT.js";import"./part-DDSEZIGN.js";import"./part-YX5QHGYC.js";import"./part-3WFCR23W.js";import"./part-2DC3HAU6.js";export{o as Forward};
