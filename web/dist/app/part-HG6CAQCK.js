import{a as o}from"./part-2F2R5RNW.js";import"./part-EXBL6LDN.js";export{o as EmojiPopover};
