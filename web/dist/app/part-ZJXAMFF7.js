import{a as o,b as r,c as m}from"./part-OTKARSUL.js";import"./part-RHFVSD5I.js";import"./part-FFTD3HKB.js";export{o as parse,m as plain,r as starsToBold};
