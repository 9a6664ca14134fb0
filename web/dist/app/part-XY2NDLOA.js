import{a as o,b as r,c as m}from"./part-V6KXNN6X.js";import"./part-WDNPERLX.js";import"./part-K2CA4SSD.js";export{o as parse,m as plain,r as starsToBold};
