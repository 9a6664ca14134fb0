import{a as o}from"./part-T77RC4DJ.js";import"./part-4JSEAKWB.js";import"./part-7WQCHH5A.js";import"./part-W7AXPRBZ.js";export{o as testCalls};
