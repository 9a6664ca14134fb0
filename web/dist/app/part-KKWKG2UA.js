import{a as o}from"./part-CVOL7S35.js";import"./part-A54GGMRG.js";import"./part-SPM4TANF.js";import"./part-RNTAAQUK.js";import"./part-ZTAI55UO.js";export{o as Devices};
