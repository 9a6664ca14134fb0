import{a as o,b as r,c as m}from"./part-C4U3GP74.js";import"./part-OMFEGWXR.js";import"./part-OUJQ2UC4.js";import"./part-B3AMS7JK.js";export{m as Departure,o as banInWords,r as useBan};
