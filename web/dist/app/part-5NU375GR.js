import{a as o}from"./part-2KQ6N2LZ.js";import"./part-TDY7ZWIE.js";export{o as toggleMark};
