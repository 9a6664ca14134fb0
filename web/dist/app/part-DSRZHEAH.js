import{a as o}from"./part-TO74S6QP.js";import"./part-DMALRSD7.js";export{o as toggleMark};
