import{a as o}from"./part-XMYZ6VZ6.js";import"./part-NE4FCR2K.js";export{o as toggleMark};
