import{a as o,b as r,c as m}from"./part-K4PJTIDM.js";import"./part-NNZYFQHB.js";import"./part-ASGEF2BY.js";export{o as parse,m as plain,r as starsToBold};
