import{a as o}from"./part-TUDLRJDY.js";import"./part-3ZUBZ5Q3.js";export{o as EmojiPopover};
