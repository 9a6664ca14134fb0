import{a as o,b as r}from"./part-K4M3RSX2.js";import"./part-5RB7SNJA.js";export{o as readMembers,r as readMembersOnce};
