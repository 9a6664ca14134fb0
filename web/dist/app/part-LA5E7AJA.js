import{a as o}from"./part-43CTNGOM.js";import"./part-VPXVZM43.js";import"./part-FOYU76BA.js";export{o as toggleMark};
