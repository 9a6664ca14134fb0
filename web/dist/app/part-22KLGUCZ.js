import{a as o,b as r}from"./part-DFGSDB6Z.js";import"./part-NE4FCR2K.js";export{o as readMembers,r as readMembersOnce};
