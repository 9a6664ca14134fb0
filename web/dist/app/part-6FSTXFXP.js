import{a as o}from"./part-7RHGS3ZK.js";import"./part-U3S4YCLB.js";import"./part-7QA6ECQ6.js";export{o as testCalls};
