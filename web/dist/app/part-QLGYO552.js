import{a as o,b as r,c as m}from"./part-6DL7M4QM.js";import"./part-IOQPPAJ6.js";import"./part-7ZSTOML2.js";import"./part-6SFCOIBB.js";export{m as Departure,o as banInWords,r as useBan};
