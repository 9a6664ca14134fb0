import{a as o,b as r,c as m}from"./part-STKPIWSN.js";import"./part-ST5WLQCA.js";import"./part-5Y5IB3ZW.js";import"./part-PVFGOOTN.js";export{m as Departure,o as banInWords,r as useBan};
