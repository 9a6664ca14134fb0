import{a as o,b as r,c as m}from"./part-ZNO3M43R.js";import"./part-5CZI2D45.js";import"./part-EQMRGJ64.js";export{o as HOLDS,r as holdsIn,m as search};
