import{a as o,b as r,c as m}from"./part-VWEBABLE.js";import"./part-T6EZR4IB.js";import"./part-ATR3LLMF.js";export{o as HOLDS,r as holdsIn,m as search};
