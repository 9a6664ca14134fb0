import{a as o,b as r,c as m}from"./part-Z5RJGBIG.js";import"./part-NE4FCR2K.js";export{o as parse,m as plain,r as starsToBold};
