import{a as o,b as r,c as m}from"./part-EPRJAPCP.js";import"./part-Y5XWJ2LO.js";export{o as parse,m as plain,r as starsToBold};
