import{a as o}from"./part-IHAUJ4HA.js";import"./part-F6DHWA3B.js";import"./part-7TBXXPWZ.js";import"./part-3DKREZ6B.js";export{o as EmojiPopover};
