import{a as o,b as r,c as m}from"./part-BJSORZLS.js";import"./part-TXUSBOBV.js";import"./part-ZXIX572B.js";export{o as HOLDS,r as holdsIn,m as search};
