import{a as o}from"./part-PUNW54ZZ.js";import"./part-BHGPILXC.js";import"./part-SSXEGSWB.js";import"./part-DOVUZMR5.js";export{o as testCalls};
