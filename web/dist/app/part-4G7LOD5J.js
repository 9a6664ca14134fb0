import{a as o}from"./part-XU7PEG5F.js";import"./part-U5DROLA6.js";import"./part-WXTR2QAJ.js";import"./part-JDCGW3RG.js";export{o as Hits};
