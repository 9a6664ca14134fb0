import{a as o,b as r,c as m}from"./part-4ZNJ5Q4O.js";import"./part-SSXEGSWB.js";import"./part-DOVUZMR5.js";export{o as parse,m as plain,r as starsToBold};
