import{a as o}from"./part-SO5HTUR5.js";import"./part-XUJAFHVL.js";export{o as toggleMark};
