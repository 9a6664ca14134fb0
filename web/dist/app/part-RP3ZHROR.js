import{a as o,b as r,c as m}from"./part-KBDXQDEU.js";import"./part-7OVSKQBM.js";import"./part-FAP6WGHB.js";import"./part-7BHDPV25.js";export{m as Departure,o as banInWords,r as useBan};
