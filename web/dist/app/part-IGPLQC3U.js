import{a as o,b as r,c as m}from"./part-LHI6BQK3.js";import"./part-PFTV6YJO.js";import"./part-664SVHKA.js";import"./part-6L5LYLWP.js";export{m as Departure,o as banInWords,r as useBan};
