import{a as o}from"./part-JOGZRV45.js";import"./part-DELD2KH4.js";export{o as toggleMark};
