import{a as o,b as r,c as m}from"./part-X5IHKPW2.js";import"./part-3GJ4MI4P.js";import"./part-TFKC2NTX.js";export{o as parse,m as plain,r as starsToBold};
