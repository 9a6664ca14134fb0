import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-7D5WLAUI.js";import"./part-F3GGP45R.js";export{o as expireGroup,r as expireStore};
