import{a as o,b as r}from"./part-AY2QYKXL.js";import"./part-ZTAI55UO.js";export{o as readMembers,r as readMembersOnce};
