import{a as o,b as r,c as m}from"./part-ZBZ2QXZP.js";import"./part-7D5WLAUI.js";import"./part-F3GGP45R.js";export{o as HOLDS,r as holdsIn,m as search};
