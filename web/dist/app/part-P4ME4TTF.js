import{a as o}from"./part-K3SZJXTI.js";import"./part-GHOAY3RW.js";import"./part-YINCVCJZ.js";import"./part-NUKVRRCK.js";export{o as Hits};
