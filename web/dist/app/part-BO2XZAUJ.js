import{a as o}from"./part-WN72P2VJ.js";import"./part-F6TKOEMA.js";export{o as EmojiPopover};
