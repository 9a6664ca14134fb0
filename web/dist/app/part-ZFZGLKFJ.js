import{a as o}from"./part-7KQW3YD5.js";import"./part-KRTNZCMD.js";export{o as toggleMark};
