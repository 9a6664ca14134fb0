import{a as o}from"./part-TOLR4HB2.js";import"./part-U7N45LBX.js";import"./part-KB5EWKFJ.js";import"./part-MXKBIU5Y.js";import"./part-3ZUBZ5Q3.js";export{o as Devices};
