import{a as o}from"./part-4WBK7GW5.js";import"./part-35FLPPZY.js";import"./part-ZK76VZ72.js";export{o as toggleMark};
