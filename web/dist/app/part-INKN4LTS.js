import{a as o}from"./part-U23O5X53.js";import"./part-VUORVZUD.js";export{o as toggleMark};
