import{a as o,b as r,c as m}from"./part-MZQ3GUW6.js";import"./part-B53DSQOY.js";export{o as HOLDS,r as holdsIn,m as search};
