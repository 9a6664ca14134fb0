import{a as o,b as r,c as m}from"./part-UCVQBQYT.js";import"./part-GRE3DAIP.js";import"./part-VG3HXX5V.js";export{o as parse,m as plain,r as starsToBold};
