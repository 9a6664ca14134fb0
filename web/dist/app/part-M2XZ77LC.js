import{a as o}from"./part-RFJ43VH4.js";import"./part-7TDMUSDX.js";export{o as EmojiPopover};
