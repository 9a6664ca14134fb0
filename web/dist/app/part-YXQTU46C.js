import{a as o,b as r,c as m}from"./part-IL4OVGP6.js";import"./part-QOCRMGRU.js";import"./part-SCYLRPL4.js";export{o as parse,m as plain,r as starsToBold};
