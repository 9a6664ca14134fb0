import{a as o}from"./part-PHXJWIH6.js";import"./part-VQXOMQQE.js";export{o as toggleMark};
