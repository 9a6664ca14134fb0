import{a as o}from"./part-N72K2TJR.js";import"./part-MGTY7JVR.js";export{o as toggleMark};
