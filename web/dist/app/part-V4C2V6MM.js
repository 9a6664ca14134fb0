import{a as o}from"./part-HC33FGR3.js";import"./part-T6EZR4IB.js";import"./part-ATR3LLMF.js";export{o as words};
