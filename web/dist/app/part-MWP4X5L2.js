import{a as o}from"./part-552KZ2VE.js";import"./part-VYY3D5XM.js";export{o as toggleMark};
