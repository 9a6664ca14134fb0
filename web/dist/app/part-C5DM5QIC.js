import{a as o}from"./part-MSN5ND2W.js";import"./part-MGTY7JVR.js";export{o as EmojiPopover};
