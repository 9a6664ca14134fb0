import{a as o}from"./part-27EWUSHC.js";import"./part-EHEOAY52.js";import"./part-BACLNPT4.js";import"./part-F2ZM62RI.js";import"./part-MZ3URJOT.js";import"./part-4YC2SM3S.js";export{o as Forward};
