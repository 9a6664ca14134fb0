import{a as o,b as r,c as m}from"./part-NTF6WXB7.js";import"./part-NRHLLKAA.js";import"./part-5VR57PT3.js";export{o as parse,m as plain,r as starsToBold};
