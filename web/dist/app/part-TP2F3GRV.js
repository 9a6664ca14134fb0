import{a as o,b as r,c as m}from"./part-K4EWZ5UD.js";import"./part-VKRVK6B4.js";import"./part-M7QVFUNK.js";import"./part-VUORVZUD.js";export{m as Departure,o as banInWords,r as useBan};
