import{a as o}from"./part-V4NV4T7O.js";import"./part-EXBL6LDN.js";export{o as toggleMark};
