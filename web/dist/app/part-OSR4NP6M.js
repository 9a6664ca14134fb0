import{a as o}from"./part-ZZFRRSBN.js";import"./part-3JGV3J2G.js";export{o as EmojiPopover};
