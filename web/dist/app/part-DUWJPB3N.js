import{a as o}from"./part-WQUUVVPE.js";import"./part-NAKBXJVA.js";export{o as toggleMark};
