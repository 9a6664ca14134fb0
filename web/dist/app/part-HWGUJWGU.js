import{a as o,b as r,c as m}from"./part-IRJI73BW.js";import"./part-PPPNY7UA.js";import"./part-U7LSGPCA.js";export{o as parse,m as plain,r as starsToBold};
