import{a as o}from"./part-GCESVIXV.js";import"./part-4RCMGIDR.js";import"./part-A6WWG3JF.js";export{o as words};
