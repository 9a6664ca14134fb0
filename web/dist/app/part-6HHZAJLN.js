import{a as o}from"./part-4CF5HFQ5.js";import"./part-MRVD623A.js";import"./part-PWPSAPFT.js";export{o as words};
