import{a as o}from"./part-4UXFQCEV.js";import"./part-6L5LYLWP.js";export{o as toggleMark};
