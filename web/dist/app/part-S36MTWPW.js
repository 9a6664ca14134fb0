import{a as o}from"./part-ECKYBK24.js";import"./part-CDIKBFKG.js";import"./part-MJSTRE5X.js";import"./part-DO2SS5MI.js";import"./part-YAPK4POO.js";import"./part-PJWWQQZI.js";export{o as Forward};
