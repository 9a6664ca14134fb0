import{a as o}from"./part-BNBMIEIF.js";import"./part-B53DSQOY.js";export{o as toggleMark};
