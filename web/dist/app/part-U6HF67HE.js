import{a as o}from"./part-FZUXGBN2.js";import"./part-U5IRW6PX.js";import"./part-4PGVV4HW.js";import"./part-YPEOIXDF.js";import"./part-7BHDPV25.js";export{o as Devices};
