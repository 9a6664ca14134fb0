import{a as o,b as r,c as m}from"./part-7KL2Y6TO.js";import"./part-F2ZYK5C4.js";import"./part-XOIJJLRA.js";import"./part-VYY3D5XM.js";export{m as Departure,o as banInWords,r as useBan};
