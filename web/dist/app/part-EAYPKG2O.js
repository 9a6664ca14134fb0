import{a as o,b as r,c as m}from"./part-DS3KXQCL.js";import"./part-7D5WLAUI.js";import"./part-F3GGP45R.js";export{o as parse,m as plain,r as starsToBold};
