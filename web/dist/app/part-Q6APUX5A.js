import{a as o}from"./part-WFM5ZUV3.js";import"./part-UENIIQXC.js";import"./part-BR4F3QZR.js";import"./part-2QEIKWTT.js";import"./part-TDY7ZWIE.js";export{o as Devices};
