import{a as o}from"./part-GE7KS7GH.js";import"./part-XIGWDTRG.js";import"./part-B53DSQOY.js";export{o as testCalls};
