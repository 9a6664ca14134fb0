import{a as o,b as r,c as m}from"./part-UOAI73JZ.js";import"./part-JDYPSYYN.js";import"./part-KQSEPV6M.js";export{o as parse,m as plain,r as starsToBold};
