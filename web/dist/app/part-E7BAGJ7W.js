import{a as o}from"./part-RKGGYMEU.js";import"./part-NRHLLKAA.js";import"./part-5VR57PT3.js";export{o as words};
