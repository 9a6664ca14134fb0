import{a as o}from"./part-XMV35CIY.js";import"./part-HZ6LX5UW.js";import"./part-JWVKJSUG.js";import"./part-YSDESAOO.js";import"./part-FZJDM3OE.js";import"./part-IKWB4ZXT.js";export{o as Forward};
