import{a as o,b as r,c as m}from"./part-NWWFH2BK.js";import"./part-PZX4TUYY.js";import"./part-DX6VYUL2.js";import"./part-Z2E3CB6L.js";export{m as Departure,o as banInWords,r as useBan};
