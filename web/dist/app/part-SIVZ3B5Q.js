import{a as o,b as r,c as m}from"./part-IQA56FTW.js";import"./part-SAY6ROPR.js";import"./part-YWDCWSSR.js";export{o as parse,m as plain,r as starsToBold};
