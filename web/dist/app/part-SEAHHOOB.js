import{a as o,b as r,c as m}from"./part-QNF4BRUC.js";import"./part-ORA54IAC.js";import"./part-R7RPXM5C.js";import"./part-KNYTQJ7Q.js";export{m as Departure,o as banInWords,r as useBan};
