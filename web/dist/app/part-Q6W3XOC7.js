import{a as o}from"./part-F5PGG43A.js";import"./part-6SFCOIBB.js";export{o as EmojiPopover};
