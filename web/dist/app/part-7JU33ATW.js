import{a as o,b as r,c as m}from"./part-PVUEIZGU.js";import"./part-NNZYFQHB.js";import"./part-ASGEF2BY.js";export{o as HOLDS,r as holdsIn,m as search};
