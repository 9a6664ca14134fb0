import{a as o,b as r,c as m}from"./part-33CAUJY6.js";import"./part-BZT4UAVQ.js";export{o as parse,m as plain,r as starsToBold};
