import{a as o,b as r,c as m}from"./part-BYN3IURY.js";import"./part-HOH3NJQ6.js";import"./part-2NYKQKND.js";export{o as parse,m as plain,r as starsToBold};
