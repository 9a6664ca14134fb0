import{a as o,b as r}from"./part-CQYBFJAN.js";import"./part-WYSCSCBG.js";import"./part-4KBNRDAI.js";import"./part-IS74MAH7.js";export{o as Report,r as ReportMessage};
