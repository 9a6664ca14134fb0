import{a as o,b as r,c as m}from"./part-JJ3WJXWT.js";import"./part-4YC2SM3S.js";export{o as parse,m as plain,r as starsToBold};
