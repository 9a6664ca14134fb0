import{a as o,b as r,c as m}from"./part-JR7SZXFG.js";import"./part-3RUKWVFN.js";import"./part-6KOGE4OJ.js";import"./part-IH73QBQY.js";export{m as Departure,o as banInWords,r as useBan};
