import{a as o,b as r,c as m,d as p,e as t}from"./part-EWODMH6P.js";import"./part-JPLTKH4Z.js";import"./part-W6GLHMK5.js";export{t as findIn,o as parseQuery,p as searchForm,r as tokens,m as unquoted};
