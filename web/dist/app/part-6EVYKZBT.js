import{a as o}from"./part-7BTRL5IG.js";import"./part-3JGV3J2G.js";export{o as toggleMark};
