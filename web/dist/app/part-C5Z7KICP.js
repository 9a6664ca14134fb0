import{a as o}from"./part-76JIPYKM.js";import"./part-Z2E3CB6L.js";export{o as toggleMark};
