import{a as o}from"./part-OLOZG6VD.js";import"./part-CNKVP5YC.js";import"./part-DHXWTMV2.js";import"./part-R3I4QOUR.js";import"./part-6KOGE4OJ.js";import"./part-IH73QBQY.js";export{o as Forward};
