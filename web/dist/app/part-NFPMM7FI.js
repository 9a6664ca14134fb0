import{a as o}from"./part-5SWDNWL7.js";import"./part-N352JM3O.js";import"./part-VZ2GHGZN.js";import"./part-W57TWSV3.js";export{o as testCalls};
