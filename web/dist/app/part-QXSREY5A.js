import{a as o}from"./part-5FRVUMEU.js";import"./part-2QUPG67L.js";export{o as EmojiPopover};
