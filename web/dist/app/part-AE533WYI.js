import{a as o}from"./part-HDF2MQRJ.js";import"./part-2HOUFA2A.js";import"./part-Z4ZM4JZT.js";export{o as words};
