import{a as o,b as r,c as m}from"./part-UWG73XK7.js";import"./part-NAKBXJVA.js";export{o as parse,m as plain,r as starsToBold};
