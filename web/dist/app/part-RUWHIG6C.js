import{a as o,b as r}from"./part-JBGENFXP.js";import"./part-QACPOZ5P.js";export{o as readMembers,r as readMembersOnce};
