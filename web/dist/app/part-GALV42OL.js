import{a as o,b as r,c as m}from"./part-XQH6YADI.js";import"./part-H2U5FEG7.js";import"./part-LPSXYUGR.js";import"./part-EXBL6LDN.js";export{m as Departure,o as banInWords,r as useBan};
