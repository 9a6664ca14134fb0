import{a as o,b as r,c as m,d as p,e as t}from"./part-BJ7L5PT4.js";import"./part-F45VHSNP.js";import"./part-BC764GDK.js";export{t as findIn,o as parseQuery,p as searchForm,r as tokens,m as unquoted};
