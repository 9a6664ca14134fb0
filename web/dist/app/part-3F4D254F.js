import{a as o,b as r,c as m}from"./part-453BF2AR.js";import"./part-XT2MROGH.js";import"./part-4DIDMZ3C.js";import"./part-AMMNDGXC.js";export{m as Departure,o as banInWords,r as useBan};
