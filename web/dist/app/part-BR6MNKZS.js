import{a as o,b as r,c as m}from"./part-46GPHMOI.js";import"./part-X6SBV6IQ.js";export{o as parse,m as plain,r as starsToBold};
