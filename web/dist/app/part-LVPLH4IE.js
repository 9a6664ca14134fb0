import{a as o,b as r,c as m}from"./part-SWH6LM2G.js";import"./part-FDWNWNEH.js";import"./part-YAPK4POO.js";import"./part-PJWWQQZI.js";export{m as Departure,o as banInWords,r as useBan};
