import{a as o}from"./part-QUXTLYSR.js";import"./part-KJF6ZYWP.js";import"./part-TJE7YU24.js";import"./part-5ZAME5EQ.js";import"./part-DX6VYUL2.js";import"./part-Z2E3CB6L.js";export{o as Forward};
