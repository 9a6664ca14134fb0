import{a as o}from"./part-HPB6FLI3.js";import"./part-NRHLLKAA.js";import"./part-5VR57PT3.js";export{o as toggleMark};
