import{a as o,b as r,c as m}from"./part-3V22RVRE.js";import"./part-VYY3D5XM.js";export{o as parse,m as plain,r as starsToBold};
