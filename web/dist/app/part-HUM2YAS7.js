import{a as o,b as r,c as m}from"./part-RLQGMZUZ.js";import"./part-DNWL7WBC.js";import"./part-FHP7ZHT3.js";import"./part-HCW7LGSX.js";export{m as Departure,o as banInWords,r as useBan};
