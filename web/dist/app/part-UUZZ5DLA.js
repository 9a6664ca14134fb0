import{a as o,b as r,c as m}from"./part-Q4WODBMG.js";import"./part-7WQCHH5A.js";import"./part-W7AXPRBZ.js";export{o as parse,m as plain,r as starsToBold};
