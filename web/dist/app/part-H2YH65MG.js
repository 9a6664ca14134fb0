import{a as o}from"./part-ODKHKCK2.js";import"./part-7WQCHH5A.js";import"./part-W7AXPRBZ.js";export{o as words};
