import{a as o,b as r,c as m}from"./part-55PCG6NN.js";import"./part-VZ2GHGZN.js";import"./part-W57TWSV3.js";export{o as HOLDS,r as holdsIn,m as search};
