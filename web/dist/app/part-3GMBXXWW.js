import{a as o}from"./part-JJ4TIECF.js";import"./part-C6Z7KZ4N.js";import"./part-KSEACPNH.js";import"./part-NXQ5OKCL.js";export{o as Hits};
