import{a as o}from"./part-52QD4LLS.js";import"./part-F6TKOEMA.js";export{o as toggleMark};
