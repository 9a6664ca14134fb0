import{a as o,b as r,c as m}from"./part-WNVDWUTE.js";import"./part-ALEBXD2K.js";export{o as parse,m as plain,r as starsToBold};
