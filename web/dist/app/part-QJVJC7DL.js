import{a as o}from"./part-APOEPJHR.js";import"./part-T6EZR4IB.js";import"./part-ATR3LLMF.js";export{o as toggleMark};
