import{a as o}from"./part-DOE2UUL5.js";import"./part-ZJ22RUIZ.js";import"./part-MGKIEWIX.js";import"./part-AMMNDGXC.js";export{o as Hits};
