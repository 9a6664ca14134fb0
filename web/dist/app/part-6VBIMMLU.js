import{a as o}from"./part-JPNLU6G2.js";import"./part-BVSQHWNQ.js";import"./part-VPXVZM43.js";import"./part-FOYU76BA.js";export{o as testCalls};
