import{a as o,b as r,c as m}from"./part-EDJFSQ2U.js";import"./part-KNYTQJ7Q.js";export{o as parse,m as plain,r as starsToBold};
