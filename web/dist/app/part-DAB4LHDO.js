import{a as o}from"./part-73KLACHA.js";import"./part-27ZW347I.js";import"./part-J2NJAJAA.js";import"./part-NKRCNQZK.js";import"./part-IS74MAH7.js";export{o as Devices};
