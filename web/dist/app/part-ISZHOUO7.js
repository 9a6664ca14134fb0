import{a as o,b as r,c as m}from"./part-TJDHFACP.js";import"./part-TU2QTTYS.js";import"./part-QXRPEO5P.js";import"./part-JDCGW3RG.js";export{m as Departure,o as banInWords,r as useBan};
