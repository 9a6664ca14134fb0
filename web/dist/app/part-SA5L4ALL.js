import{a as o,b as r,c as m}from"./part-BEG2HBSH.js";import"./part-VZ2GHGZN.js";import"./part-W57TWSV3.js";export{o as parse,m as plain,r as starsToBold};
