import{a as o}from"./part-KZXTAQ2M.js";import"./part-7B2VB42W.js";export{o as toggleMark};
