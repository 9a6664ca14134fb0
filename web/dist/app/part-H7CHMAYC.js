import{a as o,b as r,c as m}from"./part-43MTSRRZ.js";import"./part-GZQCQ3TG.js";import"./part-J2YDN7F7.js";import"./part-DELD2KH4.js";export{m as Departure,o as banInWords,r as useBan};
