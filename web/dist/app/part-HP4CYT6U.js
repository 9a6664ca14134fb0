import{a as o}from"./part-HNI7UDY4.js";import"./part-LSMZJR3N.js";export{o as EmojiPopover};
