import{a as o,b as r}from"./part-OR5QLKUZ.js";import"./part-BZT4UAVQ.js";export{o as readMembers,r as readMembersOnce};
