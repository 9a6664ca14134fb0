import{a as o}from"./part-C7N3IJ3H.js";import"./part-GCML7QV7.js";import"./part-O4KAI5OJ.js";import"./part-3P4FC3SY.js";export{o as EmojiPopover};
