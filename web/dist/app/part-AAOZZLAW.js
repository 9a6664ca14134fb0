import{a as o}from"./part-WDBY5L2J.js";import"./part-YFTMT4YQ.js";export{o as toggleMark};
