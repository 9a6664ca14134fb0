import{a as o}from"./part-BG7PGLDH.js";import"./part-7BHDPV25.js";export{o as toggleMark};
