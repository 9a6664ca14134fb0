import{a as o}from"./part-QSPEMSP2.js";import"./part-7NDYCE27.js";import"./part-VHNHHC3E.js";import"./part-7B2VB42W.js";export{o as Hits};
