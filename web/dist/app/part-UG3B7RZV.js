import{a as o,b as r,c as m,d as p,e as t}from"./part-JH4UQNVE.js";import"./part-O4KAI5OJ.js";import"./part-3P4FC3SY.js";export{t as findIn,o as parseQuery,p as searchForm,r as tokens,m as unquoted};
