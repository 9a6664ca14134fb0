import{a as o}from"./part-YANBVPSH.js";import"./part-DMALRSD7.js";export{o as EmojiPopover};
