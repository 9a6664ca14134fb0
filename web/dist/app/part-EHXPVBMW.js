import{a as o,b as r,c as m,d as p,e as t}from"./part-ZZ3EZG22.js";import"./part-3GJ4MI4P.js";import"./part-TFKC2NTX.js";export{t as findIn,o as parseQuery,p as searchForm,r as tokens,m as unquoted};
