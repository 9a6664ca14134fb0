import{a as o}from"./part-DM2DEIDM.js";import"./part-HOH3NJQ6.js";import"./part-2NYKQKND.js";export{o as words};
