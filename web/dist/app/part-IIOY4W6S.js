import{a as o,b as r}from"./part-TIW6Y3VB.js";import"./part-YFTMT4YQ.js";export{o as readMembers,r as readMembersOnce};
