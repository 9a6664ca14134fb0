import{a as o,b as r,c as m}from"./part-HCIKJG24.js";import"./part-B52IB6VL.js";export{o as parse,m as plain,r as starsToBold};
