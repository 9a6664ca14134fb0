import{a as o,b as r,c as m,d as p,e as t}from"./part-DOXPUAFC.js";import"./part-YGQFHEMM.js";import"./part-77PAWBG3.js";export{t as findIn,o as parseQuery,p as searchForm,r as tokens,m as unquoted};
