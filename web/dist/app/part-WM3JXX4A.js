import{a as o,b as r,c as m}from"./part-XHIQRMVV.js";import"./part-PWGTP2WI.js";export{o as parse,m as plain,r as starsToBold};
