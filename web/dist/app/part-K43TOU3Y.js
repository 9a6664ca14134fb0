import{a as o,b as r,c as m}from"./part-BDL3QKSB.js";import"./part-5RB7SNJA.js";export{o as parse,m as plain,r as starsToBold};
