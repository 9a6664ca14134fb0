import{a as o}from"./part-SURFMWGY.js";import"./part-NNZYFQHB.js";import"./part-ASGEF2BY.js";export{o as words};
