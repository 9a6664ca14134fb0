import{a as o,b as r}from"./part-WJ5A7JO5.js";import"./part-G3JRMI3Q.js";import"./part-725U53MR.js";import"./part-IGGX6A6P.js";import"./part-E2JJF6VB.js";export{o as QrCode,r as QrDialog};
