import{a as o}from"./part-ZZ2RIJMT.js";import"./part-B3AMS7JK.js";export{o as EmojiPopover};
