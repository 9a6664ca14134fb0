import{a as o}from"./part-SCXTVGXS.js";import"./part-NUKVRRCK.js";export{o as EmojiPopover};
