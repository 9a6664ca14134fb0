import{a as o,b as r}from"./part-QQYWONN6.js";import"./part-B53DSQOY.js";export{o as readMembers,r as readMembersOnce};
