import{a as o,b as r,c as m}from"./part-J2AO7RLY.js";import"./part-IH73QBQY.js";export{o as parse,m as plain,r as starsToBold};
