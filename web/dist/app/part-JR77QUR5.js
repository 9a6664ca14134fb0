import{a as o,b as r,c as m}from"./part-QIX4N4RJ.js";import"./part-ZTBLREGI.js";import"./part-22DNNPAY.js";import"./part-NXQ5OKCL.js";export{m as Departure,o as banInWords,r as useBan};
