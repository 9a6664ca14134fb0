import{a as o}from"./part-YDXEUY3J.js";import"./part-TDY7ZWIE.js";export{o as EmojiPopover};
