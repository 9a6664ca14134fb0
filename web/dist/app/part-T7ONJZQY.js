import{a as o,b as r,c as m}from"./part-LPBMGQOH.js";import"./part-JCJOWRSD.js";import"./part-6KCJPV5L.js";import"./part-XUJAFHVL.js";export{m as Departure,o as banInWords,r as useBan};
