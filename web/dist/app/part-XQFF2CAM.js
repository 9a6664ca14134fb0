import{a as o,b as r,c as m}from"./part-R4MKLQBT.js";import"./part-GSG5M7MV.js";export{o as parse,m as plain,r as starsToBold};
