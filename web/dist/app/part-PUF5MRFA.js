import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-VZ2GHGZN.js";import"./part-W57TWSV3.js";export{o as expireGroup,r as expireStore};
