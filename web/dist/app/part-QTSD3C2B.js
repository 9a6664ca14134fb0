import{a as o,b as r,c as m}from"./part-34HYAPEH.js";import"./part-LSMZJR3N.js";export{o as parse,m as plain,r as starsToBold};
