import{a as o}from"./part-POF5AVMN.js";import"./part-VZ2GHGZN.js";import"./part-W57TWSV3.js";export{o as words};
