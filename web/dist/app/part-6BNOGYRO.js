import{a as o,b as r,c as m}from"./part-SF4BB7UT.js";import"./part-IS2TOOME.js";import"./part-NBJ7DMMM.js";export{o as parse,m as plain,r as starsToBold};
