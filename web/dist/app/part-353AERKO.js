import{a as o}from"./part-BZJ7JQS3.js";import"./part-NM4XDPIJ.js";import"./part-N63UTYOR.js";import"./part-76MQGRL2.js";export{o as testCalls};
