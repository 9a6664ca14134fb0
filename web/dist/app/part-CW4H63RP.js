import{a as o}from"./part-BH4P7G7K.js";import"./part-4RCMGIDR.js";import"./part-A6WWG3JF.js";export{o as toggleMark};
