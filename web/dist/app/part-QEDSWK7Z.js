import{a as o}from"./part-WSVQ4AYM.js";import"./part-U2VPRJIP.js";export{o as toggleMark};
