import{a as o}from"./part-S4NWIJGY.js";import"./part-2HOUFA2A.js";import"./part-Z4ZM4JZT.js";export{o as toggleMark};
