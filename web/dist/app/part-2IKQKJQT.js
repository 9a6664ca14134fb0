import{a as o,b as r,c as m}from"./part-66MYOXMH.js";import"./part-76WZ4BMK.js";import"./part-VZCNU6Z7.js";import"./part-2QUPG67L.js";export{m as Departure,o as banInWords,r as useBan};
