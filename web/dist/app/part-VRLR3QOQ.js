import{a as o}from"./part-XICQ2CBC.js";import"./part-V6H5KRVR.js";import"./part-GELEA56X.js";import"./part-X6SBV6IQ.js";export{o as Hits};
