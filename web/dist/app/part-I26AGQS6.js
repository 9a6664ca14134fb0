import{a as o}from"./part-MRKA6E7I.js";import"./part-IS74MAH7.js";export{o as toggleMark};
