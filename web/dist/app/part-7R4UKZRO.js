import{a as o,b as r,c as m}from"./part-2GVI42N4.js";import"./part-XHD2TQET.js";import"./part-3WFCR23W.js";import"./part-2DC3HAU6.js";export{m as Departure,o as banInWords,r as useBan};
