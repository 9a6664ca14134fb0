import{a as o}from"./part-JS3EK75Y.js";import"./part-UI6APDLC.js";import"./part-K4OP4YAU.js";import"./part-PQQ4IGBI.js";import"./part-F6TKOEMA.js";export{o as Devices};
