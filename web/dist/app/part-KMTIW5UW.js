import{a as o,b as r}from"./part-JJ5A3JFJ.js";import"./part-6YIWYBP7.js";export{o as readMembers,r as readMembersOnce};
