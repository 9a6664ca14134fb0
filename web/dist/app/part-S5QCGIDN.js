import{a as o}from"./part-PBLBHR5J.js";import"./part-VQXOMQQE.js";export{o as EmojiPopover};
