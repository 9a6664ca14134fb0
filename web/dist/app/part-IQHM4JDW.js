import{a as o}from"./part-DIZBHGUF.js";import"./part-CWKM3XBY.js";import"./part-WZGBCDBM.js";import"./part-AJV24D6M.js";export{o as EmojiPopover};
