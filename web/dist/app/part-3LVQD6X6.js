import{a as o,b as r,c as m}from"./part-O7YNO4PN.js";import"./part-BGCASZYB.js";import"./part-GWWBES6S.js";import"./part-NUKVRRCK.js";export{m as Departure,o as banInWords,r as useBan};
