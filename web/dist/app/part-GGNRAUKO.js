import{a as o,b as r,c as m,d as p,e as t}from"./part-O4N4UAN4.js";import"./part-NNZYFQHB.js";import"./part-ASGEF2BY.js";export{t as findIn,o as parseQuery,p as searchForm,r as tokens,m as unquoted};
