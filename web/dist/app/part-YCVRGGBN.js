import{a as o}from"./part-O5ZHJM4K.js";import"./part-SAY6ROPR.js";import"./part-YWDCWSSR.js";export{o as toggleMark};
