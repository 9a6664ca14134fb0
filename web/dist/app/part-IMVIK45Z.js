import{a as o}from"./part-B5LHFWFT.js";import"./part-MRVD623A.js";import"./part-PWPSAPFT.js";export{o as toggleMark};
