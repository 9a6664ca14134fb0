import{a as o}from"./part-Q57LDBJS.js";import"./part-QOR7FJNR.js";import"./part-YWAVKPUL.js";import"./part-2ATYLO73.js";import"./part-7ZSTOML2.js";import"./part-6SFCOIBB.js";export{o as Forward};
