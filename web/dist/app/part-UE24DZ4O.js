import{a as o,b as r}from"./part-PEPFTPLY.js";import"./part-SWI7HLTK.js";import"./part-U2VPRJIP.js";export{o as QrCode,r as QrDialog};
