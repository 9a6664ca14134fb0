import{a as o}from"./part-OS4UYFBC.js";import"./part-EZZYQZ6Q.js";import"./part-4SOLH3L3.js";export{o as testCalls};
