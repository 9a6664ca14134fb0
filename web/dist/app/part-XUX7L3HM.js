import{a as o}from"./part-ZSW5XOKZ.js";import"./part-BFRG5Z4T.js";export{o as toggleMark};
