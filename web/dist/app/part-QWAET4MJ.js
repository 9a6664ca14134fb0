import{a as o}from"./part-OCZD3PH3.js";import"./part-4ITTNIDF.js";import"./part-75JRLYNS.js";export{o as toggleMark};
