import{a as o,b as r,c as m}from"./part-LQKQHGAH.js";import"./part-MJ7XQCW7.js";import"./part-LW3FYG6I.js";import"./part-BFRG5Z4T.js";export{m as Departure,o as banInWords,r as useBan};
