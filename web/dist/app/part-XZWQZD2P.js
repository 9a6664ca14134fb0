import{a as o}from"./part-NUXCSLPU.js";import"./part-GRE3DAIP.js";import"./part-VG3HXX5V.js";export{o as words};
