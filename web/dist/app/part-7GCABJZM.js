import{a as o}from"./part-73IOZG45.js";import"./part-2QUPG67L.js";export{o as toggleMark};
