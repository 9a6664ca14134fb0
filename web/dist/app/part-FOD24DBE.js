import{a as o,b as r,c as m}from"./part-JJMYSRLU.js";import"./part-MRVD623A.js";import"./part-PWPSAPFT.js";export{o as parse,m as plain,r as starsToBold};
