import{a as o}from"./part-IG3BZE3G.js";import"./part-PPPNY7UA.js";import"./part-U7LSGPCA.js";export{o as toggleMark};
