import{a as o,b as r}from"./part-I67ZK7EU.js";import"./part-J3W6J343.js";import"./part-LYJGGDWQ.js";import"./part-YFTMT4YQ.js";export{o as Report,r as ReportMessage};
