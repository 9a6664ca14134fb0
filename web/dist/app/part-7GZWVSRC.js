import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-GRE3DAIP.js";import"./part-VG3HXX5V.js";export{o as expireGroup,r as expireStore};
