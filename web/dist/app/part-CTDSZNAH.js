import{a as o}from"./part-VU6EGVH6.js";import"./part-5V5LFM5S.js";import"./part-MRVD623A.js";import"./part-PWPSAPFT.js";export{o as testCalls};
