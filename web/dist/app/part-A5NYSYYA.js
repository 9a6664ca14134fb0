import{a as o}from"./part-Y7NQ6K5G.js";import"./part-IS2TOOME.js";import"./part-NBJ7DMMM.js";export{o as toggleMark};
