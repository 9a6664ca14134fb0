import{a as o,b as r,c as m}from"./part-ULXA3PJK.js";import"./part-C2MPHKXE.js";import"./part-MCQ6VGBF.js";import"./part-V2W4T72U.js";export{m as Departure,o as banInWords,r as useBan};
