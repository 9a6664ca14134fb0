import{a as o}from"./part-BHJIPTRL.js";import"./part-B3AMS7JK.js";export{o as toggleMark};
