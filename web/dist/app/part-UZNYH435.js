import{a as o}from"./part-PYQALOIA.js";import"./part-4W3WJZ3J.js";import"./part-DSSLLCGB.js";import"./part-HC4O4YYN.js";import"./part-4SOLH3L3.js";export{o as Devices};
