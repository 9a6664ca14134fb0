import{a as o,b as r,c as m}from"./part-OSIF2BBK.js";import"./part-ALEBXD2K.js";export{o as HOLDS,r as holdsIn,m as search};
