import{a as o,b as r,c as m}from"./part-7KLVKJ4G.js";import"./part-YFTMT4YQ.js";export{o as HOLDS,r as holdsIn,m as search};
