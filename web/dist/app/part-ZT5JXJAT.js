import{a as o,b as r,c as m}from"./part-5E7A2RDL.js";import"./part-27RXY6OD.js";import"./part-QB6NK56R.js";import"./part-LSMZJR3N.js";export{m as Departure,o as banInWords,r as useBan};
