import{a as o}from"./part-ISYVL4WL.js";import"./part-IKWB4ZXT.js";export{o as toggleMark};
