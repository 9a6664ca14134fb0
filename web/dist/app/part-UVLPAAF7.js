import{a as o,b as r,c as m,d as p,e as t}from"./part-V2JNSP32.js";import"./part-T6EZR4IB.js";import"./part-ATR3LLMF.js";export{t as findIn,o as parseQuery,p as searchForm,r as tokens,m as unquoted};
