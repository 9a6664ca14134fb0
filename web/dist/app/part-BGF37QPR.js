import{a as o}from"./part-P76QPJAK.js";import"./part-35FLPPZY.js";import"./part-ZK76VZ72.js";export{o as words};
