import{a as o}from"./part-Y7Z4IWFG.js";import"./part-NXQ5OKCL.js";export{o as toggleMark};
