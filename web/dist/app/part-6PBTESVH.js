import{a as o}from"./part-4WAEUNXJ.js";import"./part-4ITTNIDF.js";import"./part-75JRLYNS.js";export{o as words};
