import{a as o,b as r,c as m}from"./part-AEP5SB7T.js";import"./part-25JZSFQU.js";import"./part-WKAXJJWK.js";import"./part-7B2VB42W.js";export{m as Departure,o as banInWords,r as useBan};
