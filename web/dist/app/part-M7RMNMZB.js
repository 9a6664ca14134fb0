import{a as o,b as r,c as m}from"./part-Q7CMUVQD.js";import"./part-V2W4T72U.js";export{o as parse,m as plain,r as starsToBold};
