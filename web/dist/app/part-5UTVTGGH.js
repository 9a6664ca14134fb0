import{a as o}from"./part-O6WLOSRI.js";import"./part-7TDMUSDX.js";export{o as toggleMark};
