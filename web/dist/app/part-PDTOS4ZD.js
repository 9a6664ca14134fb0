import{a as o}from"./part-J2TRUOYO.js";import"./part-ZTAI55UO.js";export{o as toggleMark};
