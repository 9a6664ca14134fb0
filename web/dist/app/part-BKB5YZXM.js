import{a as o}from"./part-HDGIQZUM.js";import"./part-DOBSJ2AM.js";import"./part-LLNSBB36.js";import"./part-5YJ556T3.js";import"./part-2DC3HAU6.js";export{o as Devices};
