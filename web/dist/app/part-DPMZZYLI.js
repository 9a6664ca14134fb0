import{a as o}from"./part-YETORRZX.js";import"./part-CO2UTLLW.js";import"./part-T6EZR4IB.js";import"./part-ATR3LLMF.js";export{o as testCalls};
