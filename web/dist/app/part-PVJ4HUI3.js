import{a as o}from"./part-UNOYOCXU.js";import"./part-6SFCOIBB.js";export{o as toggleMark};
