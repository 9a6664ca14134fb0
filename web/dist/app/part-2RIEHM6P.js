import{a as o,b as r,c as m}from"./part-MRGJT3LM.js";import"./part-B2XUBQ4P.js";import"./part-IM2ODVSW.js";import"./part-GSG5M7MV.js";export{m as Departure,o as banInWords,r as useBan};
