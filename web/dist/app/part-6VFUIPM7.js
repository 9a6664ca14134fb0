import{a as o}from"./part-2EMDIZPU.js";import"./part-HSEWWJ2Z.js";export{o as EmojiPopover};
