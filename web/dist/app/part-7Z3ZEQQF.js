import{a as o}from"./part-GNWKF7TH.js";import"./part-HOH3NJQ6.js";import"./part-2NYKQKND.js";export{o as toggleMark};
