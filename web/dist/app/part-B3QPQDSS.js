import{a as o}from"./part-NKWLLG6N.js";import"./part-AMMNDGXC.js";export{o as EmojiPopover};
