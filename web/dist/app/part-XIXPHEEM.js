import{a as o}from"./part-Z4HTF7OM.js";import"./part-ZFNWG6FC.js";import"./part-ZVXTS36G.js";import"./part-IKWB4ZXT.js";export{o as Hits};
