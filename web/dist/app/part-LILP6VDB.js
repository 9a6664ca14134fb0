import{a as o,b as r}from"./part-ITJW5I3F.js";import"./part-WIM46T7X.js";import"./part-X6SMZFMH.js";import"./part-BZT4UAVQ.js";export{o as Report,r as ReportMessage};
