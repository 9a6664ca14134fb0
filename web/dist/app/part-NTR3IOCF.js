import{a as o,b as r,c as m}from"./part-4E4LRGXA.js";import"./part-PZNEHQB7.js";import"./part-IODRLFRW.js";import"./part-X6SBV6IQ.js";export{m as Departure,o as banInWords,r as useBan};
