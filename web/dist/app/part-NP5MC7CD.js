import{a as o,b as r,c as m}from"./part-7WTEOKPC.js";import"./part-J4FXCBO6.js";import"./part-KJDKCDD4.js";import"./part-KRTNZCMD.js";export{m as Departure,o as banInWords,r as useBan};
